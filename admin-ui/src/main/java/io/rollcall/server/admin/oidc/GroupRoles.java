package io.rollcall.server.admin.oidc;

import io.rollcall.server.admin.viewer.RoleBindings;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Maps the groups of an OIDC provider to console roles. A user in several groups gets the permissions of all of those
 * groups.
 *
 * @param rules the rules in configuration order; if there are none, no user can sign in through the provider
 */
public record GroupRoles(List<Rule> rules) {

    public GroupRoles {
        rules = List.copyOf(rules);
    }

    /** A rule that grants a role to the members of a group, either in one namespace or in all namespaces. */
    public record Rule(String group, RoleBindings access) {}

    /** Returns the combined roles that the rules grant to a member of these groups, or empty if no rule matches. */
    public Optional<RoleBindings> accessFor(Collection<String> groups) {
        return rules.stream()
                .filter(rule -> groups.contains(rule.group()))
                .map(Rule::access)
                .reduce(RoleBindings::union);
    }
}
