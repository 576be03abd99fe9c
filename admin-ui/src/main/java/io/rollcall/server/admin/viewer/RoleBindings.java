package io.rollcall.server.admin.viewer;

import com.google.common.collect.Comparators;
import com.google.common.collect.Maps;
import io.rollcall.server.access.https.limits.Requester;
import io.rollcall.server.admin.CallerNames;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.team.Team;
import io.rollcall.server.tenant.team.Teams;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The roles that a user or API token holds, globally, in teams or in individual namespaces. This record is stored as
 * JSON, so renaming a component changes the stored format. The following is an example of one user's roles:
 *
 * <pre>
 *   everywhere = null
 *   teams      = {p7…: ADMINISTRATOR of ml}
 *   namespaces = {alpha: OPERATOR, beta: VIEWER}
 * </pre>
 *
 * <p>This user is an administrator of the team ml (whose ID is p7…), an operator of the namespace alpha, and a viewer
 * of beta. To this user, all other namespaces appear not to exist.
 *
 * <p>For each request, {@link AdminFacade} {@linkplain #resolve resolves} the roles: it copies each team role to the
 * namespaces that the team currently owns. Before this step, a team role grants nothing in any namespace. Never store
 * resolved roles. They identify namespaces by name, so they would also grant access to a namespace that another tenant
 * later creates under one of those names.
 *
 * @param everywhere the role in all current and future namespaces and for the gateway itself, or null if there is none
 * @param teams the roles in teams, keyed by the team's ID, so that a new team of the same name inherits none
 * @param namespaces the roles in individual namespaces, keyed by name; the namespaces need not exist yet
 */
public record RoleBindings(
        @Nullable Role everywhere, SortedMap<String, TeamRole> teams, SortedMap<String, Role> namespaces) {

    public static final RoleBindings NONE = new RoleBindings(null, new TreeMap<>(), new TreeMap<>());

    private static final int MAX_NAMESPACES = 1_000;

    /** @param name the team's name, which is only for display */
    public record TeamRole(String name, Role role) {}

    public RoleBindings {
        teams = Collections.unmodifiableSortedMap(new TreeMap<>(teams));
        namespaces.keySet().forEach(RoleBindings::requireValidName);
        namespaces = Collections.unmodifiableSortedMap(new TreeMap<>(namespaces));
    }

    /** @throws IllegalArgumentException if no namespace can have this name; the message is meant for the user */
    public static String requireValidName(String name) {
        if (name.equals(NamespaceName.GATEWAY)) {
            throw new IllegalArgumentException(
                    "the name '" + name + "' is reserved for the gateway itself; enter another namespace");
        }
        if (NamespaceName.parse(name).isEmpty()) {
            throw new IllegalArgumentException(
                    "invalid namespace name '" + name + "' (expected: 1 to 63 lower-case letters, digits and hyphens)");
        }
        return name;
    }

    /** Creates an instance that grants the given role in all namespaces. */
    public static RoleBindings everywhere(Role role) {
        return new RoleBindings(role, new TreeMap<>(), new TreeMap<>());
    }

    /** Creates an instance that grants the given role in only these namespaces. */
    public static RoleBindings in(Collection<String> namespaces, Role role) {
        if (namespaces.size() > MAX_NAMESPACES) {
            throw new IllegalArgumentException(
                    "too many namespaces: " + namespaces.size() + " (expected: at most " + MAX_NAMESPACES + ")");
        }
        return new RoleBindings(
                null,
                new TreeMap<>(),
                new TreeMap<>(namespaces.stream().distinct().collect(Collectors.toMap(name -> name, _ -> role))));
    }

    /** Creates an instance that grants the given role in a team, and in its current and future namespaces. */
    public static RoleBindings inTeam(Team team, Role role) {
        return new RoleBindings(
                null, new TreeMap<>(Map.of(team.id(), new TeamRole(team.name(), role))), new TreeMap<>());
    }

    /** Returns a copy without the roles in teams that have been deleted. */
    RoleBindings withoutDeleted(Teams existing) {
        return new RoleBindings(
                everywhere, Maps.filterKeys(teams, id -> existing.findById(id).isPresent()), namespaces);
    }

    /** Returns a copy in which each role in a team also applies to each namespace that the team currently owns. */
    RoleBindings resolve(Teams existing) {
        SortedMap<String, Role> all = new TreeMap<>(namespaces);
        teams.forEach((id, team) ->
                existing.namespacesOf(id).forEach(name -> all.merge(name, team.role(), Comparators::max)));
        return new RoleBindings(everywhere, withoutDeleted(existing).teams, all);
    }

    /** Combines this instance with another. In each team and namespace, the result has the higher of the two roles. */
    public RoleBindings union(RoleBindings other) {
        SortedMap<String, Role> merged = new TreeMap<>(namespaces);
        other.namespaces.forEach((name, role) -> merged.merge(name, role, Comparators::max));
        Role highest =
                other.everywhere == null || includes(everywhere, other.everywhere) ? everywhere : other.everywhere;
        SortedMap<String, TeamRole> mergedTeams = new TreeMap<>(teams);
        other.teams.forEach(
                (id, team) -> mergedTeams.merge(id, team, BinaryOperator.maxBy(Comparator.comparing(TeamRole::role))));
        return new RoleBindings(highest, mergedTeams, merged);
    }

    /** Returns the access that both instances grant. A role in a team does not count for the team's namespaces. */
    public RoleBindings intersection(RoleBindings other) {
        RoleBindings everywhereInBoth =
                new RoleBindings(lower(everywhere, other.everywhere), NONE.teams, NONE.namespaces);
        return everywhereInBoth.union(
                limitedTo(other).union(other.limitedTo(this)).minus(everywhereInBoth));
    }

    /** Returns the roles in teams and namespaces, each lowered to the role that {@code other} grants there. */
    private RoleBindings limitedTo(RoleBindings other) {
        SortedMap<String, TeamRole> inTeams = new TreeMap<>();
        teams.forEach((id, team) -> highest(team.role(), role -> other.allowsInTeam(role, id))
                .ifPresent(role -> inTeams.put(id, new TeamRole(team.name(), role))));
        SortedMap<String, Role> inNamespaces = new TreeMap<>();
        namespaces.forEach((name, own) ->
                highest(own, role -> other.allows(role, name)).ifPresent(role -> inNamespaces.put(name, role)));
        return new RoleBindings(null, inTeams, inNamespaces);
    }

    private static Optional<Role> highest(Role limit, Predicate<Role> isGranted) {
        return Stream.of(Role.values())
                .filter(role -> includes(limit, role) && isGranted.test(role))
                .max(Comparator.naturalOrder());
    }

    private static @Nullable Role lower(@Nullable Role first, @Nullable Role second) {
        return first == null || second == null ? null : Comparators.min(first, second);
    }

    /**
     * Returns a copy without the roles that {@code other} already grants, either as the same role or through a higher
     * or broader one.
     */
    public RoleBindings minus(RoleBindings other) {
        return new RoleBindings(
                everywhere == null || includes(other.everywhere, everywhere) ? null : everywhere,
                Maps.filterEntries(
                        teams, team -> !other.allowsInTeam(team.getValue().role(), team.getKey())),
                Maps.filterEntries(namespaces, namespace -> !other.allows(namespace.getValue(), namespace.getKey())));
    }

    /** Returns whether the user has a role in this particular namespace, as opposed to a role in all namespaces. */
    public boolean hasRoleIn(String namespace) {
        return namespaces.containsKey(namespace);
    }

    /** Returns a copy without the role in this particular namespace. */
    public RoleBindings without(String namespace) {
        SortedMap<String, Role> remaining = new TreeMap<>(namespaces);
        remaining.remove(namespace);
        return new RoleBindings(everywhere, teams, remaining);
    }

    /**
     * Returns whether these roles allow viewing the namespace. To check access to gateway-wide data, which belongs to
     * no namespace, pass {@code NamespaceName.GATEWAY}.
     */
    public boolean canView(String namespace) {
        return allows(Role.VIEWER, namespace);
    }

    /** Returns whether these roles allow viewing all namespaces and the gateway-wide data. */
    public boolean canViewAll() {
        return canView(NamespaceName.GATEWAY);
    }

    /** Returns whether the user has the {@code required} role, or a higher role, in the given namespace. */
    public boolean allows(Role required, String namespace) {
        return includes(everywhere, required) || includes(namespaces.get(namespace), required);
    }

    /** Returns the role in this particular team, as opposed to a role in all namespaces. */
    public Optional<Role> roleInTeam(String teamId) {
        return Optional.ofNullable(teams.get(teamId)).map(TeamRole::role);
    }

    /**
     * Returns whether the user has the {@code required} role, or a higher one, in a team. Like {@link #allows}, this
     * method also accepts a role in all namespaces. Roles in the team's individual namespaces do not count.
     */
    public boolean allowsInTeam(Role required, String teamId) {
        return includes(everywhere, required) || includes(roleInTeam(teamId).orElse(null), required);
    }

    /** Returns whether the user administers all namespaces or a team. */
    public boolean canCreateNamespaces() {
        return everywhere == Role.ADMINISTRATOR
                || !teamsWith(Role.ADMINISTRATOR).isEmpty();
    }

    /** Refuses an action unless {@link #allows} permits it. */
    public void require(Role required, String namespace) throws ChangeRefusedException {
        if (!allows(required, namespace)) {
            throw ChangeRefusedException.withMessage("refused", missingRoleMessage(required, namespace));
        }
    }

    /** Parses the name of a namespace. Returns empty if the name is invalid or the user may not view the namespace. */
    public Optional<NamespaceName> visible(String namespace) {
        return canView(namespace) ? NamespaceName.parse(namespace) : Optional.empty();
    }

    /** Returns the error message that tells a user which role is missing, after {@link #allows} has returned false. */
    public static String missingRoleMessage(Role required, String namespace) {
        String where = namespace.equals(NamespaceName.GATEWAY) ? "all namespaces" : namespace;
        return "Nothing was changed: this action requires the " + required.label() + " role in " + where + ".";
    }

    private static boolean includes(@Nullable Role role, Role required) {
        return role != null && role.compareTo(required) >= 0;
    }

    /** Returns whether the user has the administrator role in at least one namespace. */
    public boolean isAdministrator() {
        return everywhere == Role.ADMINISTRATOR || namespaces.containsValue(Role.ADMINISTRATOR);
    }

    /** Returns whether accounts and API tokens may be managed. */
    public boolean canManageAccounts() {
        return everywhere == Role.ADMINISTRATOR;
    }

    /**
     * Describes a user or API token with these roles as a {@code Requester}. The result names the user and the tenants
     * against whose resource limits the user's requests count.
     */
    public Requester caller(String name, Tenants tenants) {
        String user = CallerNames.principal(name);
        if (canManageAccounts()) {
            return Requester.administrator(user);
        }
        if (canViewAll()) {
            return Requester.in("(all namespaces)", user);
        }
        return Requester.of(user, namespaces.keySet(), teams.keySet(), tenants);
    }

    /** Returns a human-readable description, such as {@code operator of team ml, alpha, beta}. */
    public String describe() {
        StringJoiner text = new StringJoiner("; ").setEmptyValue("no role");
        if (everywhere != null) {
            text.add(everywhere.label() + " of all namespaces");
        }
        for (Role role : List.of(Role.values()).reversed()) {
            String names = Stream.concat(
                            teamsWith(role).stream().map(name -> "team " + name), namespacesWith(role).stream())
                    .collect(Collectors.joining(", "));
            if (!names.isEmpty()) {
                text.add(role.label() + " of " + names);
            }
        }
        return text.toString();
    }

    /** Returns the sorted names of the teams in which the user has exactly this role. */
    public List<String> teamsWith(Role role) {
        return teams.values().stream()
                .filter(team -> team.role() == role)
                .map(TeamRole::name)
                .sorted()
                .toList();
    }

    /** Returns the sorted names of the namespaces in which the user has exactly this role. */
    public List<String> namespacesWith(Role role) {
        return List.copyOf(Maps.filterValues(namespaces, role::equals).keySet());
    }
}
