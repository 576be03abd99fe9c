package io.rollcall.server.admin.viewer;

import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceKey.Setter;
import io.rollcall.server.base.config.NamespaceKind;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.team.Team;
import io.rollcall.server.tenant.team.Teams;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The decision on whether a user may create, configure or delete a namespace because the user administers the
 * namespace's team.
 *
 * @param team the team for which the user acts, or null if none of the user's team roles permits the change
 * @param hint a sentence that explains why the user's team role is not enough, to append to the error message if the
 *     change is refused; may be empty
 */
public record Delegation(@Nullable Team team, String hint) {
    public static final Delegation NONE = new Delegation(null, "");

    /**
     * For a request that would create a namespace, adds the names with the user's prefixes to the hint. The result does
     * not depend on whether the namespace exists, so it reveals nothing about other tenants (I1).
     */
    public Delegation suggestingNames(RoleBindings access, String name) {
        List<String> own = access.teamsWith(Role.ADMINISTRATOR);
        String names = own.stream()
                .map(prefix -> prefix + "-" + name)
                .filter(suggestion -> NamespaceName.parse(suggestion).isPresent())
                .collect(Collectors.joining(" or "));
        return names.isEmpty() || Team.prefixOf(name).filter(own::contains).isPresent()
                ? this
                : new Delegation(team, hint + " To create the namespace in your team, name it " + names + ".");
    }

    /**
     * Decides whether the user's role in a team permits setting these keys of a namespace.
     *
     * @param seen the namespace's record, or null if it has none. The prefix of its name then selects the team.
     */
    public static Delegation of(
            RoleBindings access, Teams teams, String name, @Nullable NamespaceRecord seen, List<NamespaceKey<?>> keys) {
        if (access.teamsWith(Role.ADMINISTRATOR).isEmpty()) {
            return NONE;
        }
        Optional<Team> owner = (seen == null
                        ? Team.prefixOf(name).flatMap(teams::find)
                        : Optional.ofNullable(seen.team()).flatMap(teams::findById))
                .filter(team -> access.allowsInTeam(Role.ADMINISTRATOR, team.id()));
        if (owner.isEmpty()) {
            String prefixes = String.join("- or ", access.teamsWith(Role.ADMINISTRATOR));
            return new Delegation(
                    null,
                    " Your role in a team is enough only for namespaces whose names start with " + prefixes + "-.");
        }
        if (seen != null && seen.kind() == NamespaceKind.EXTERNAL) {
            return new Delegation(null, " A team cannot do this in a namespace that has an external CA.");
        }
        String central = keys.stream()
                .filter(key -> !key.isSettableBy(Setter.TEAM))
                .map(NamespaceKey::name)
                .sorted()
                .collect(Collectors.joining(", "));
        return central.isEmpty()
                ? new Delegation(owner.get(), "")
                : new Delegation(null, " A team cannot set " + central + ".");
    }
}
