package io.rollcall.server.admin.auth.oidc;

import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.base.config.RoleMapping;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps the groups of an OIDC provider to console roles. A user in several groups gets the permissions of all of those
 * groups.
 *
 * @param rules the rules in configuration order; if there are none, no user can sign in through the provider
 */
public record GroupRoles(List<RoleMapping> rules) {
    private static final Logger log = LoggerFactory.getLogger(GroupRoles.class);

    public GroupRoles {
        rules = List.copyOf(rules);
    }

    /**
     * Looks up a team by its name, and returns the bindings that grant the given role in that team. Returns empty if
     * the team does not exist.
     */
    @FunctionalInterface
    public interface TeamRoles {
        Optional<RoleBindings> find(String team, Role role);
    }

    /** Returns the combined roles that the rules grant to a member of these groups, or empty if they grant none. */
    public Optional<RoleBindings> accessFor(Collection<String> groups, TeamRoles teams) {
        return rules.stream()
                .filter(rule -> groups.contains(rule.group()))
                .flatMap(rule -> grantedBy(rule, teams).stream())
                .reduce(RoleBindings::union);
    }

    private static Optional<RoleBindings> grantedBy(RoleMapping rule, TeamRoles teams) {
        Role role = Role.withLabel(rule.role()).orElseThrow();
        if (rule.team().isEmpty()) {
            return Optional.of(rule.namespace()
                    .map(name -> RoleBindings.in(List.of(name.value()), role))
                    .orElse(RoleBindings.everywhere(role)));
        }
        String team = rule.team().get();
        Optional<RoleBindings> granted = teams.find(team, role);
        if (granted.isEmpty()) {
            log.warn("oidc-roles names the team {}, which does not exist; create the team, or correct the rule", team);
        }
        return granted;
    }
}
