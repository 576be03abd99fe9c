package io.rollcall.server.admin.account;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.javalin.http.Context;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.tenant.team.Team;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The values of the form fields that select roles, and the teams and namespaces in which they apply. The account form
 * and the API token form share these fields. The values are kept exactly as the user submitted them.
 *
 * @param rows the form's rows, each of which selects one role and where it applies. There are as many rows as roles, so
 *     that a user can be given each role in different namespaces.
 * @param shown the {@linkplain Choices#incarnations incarnations} that the form showed for the selected names
 */
public record AccessFields(List<Row> rows, List<String> shown) {

    public static final String ALL = "all";

    private static final String EVERYWHERE = "all_namespaces";
    private static final String TEAM_PREFIX = "team/";

    /** The values with which a new form starts. They grant the least privilege: the viewer role and no namespaces. */
    static final AccessFields DEFAULTS = of(RoleBindings.NONE);

    /**
     * @param role the label of a role, such as {@code viewer}
     * @param isEverywhere whether the role applies in all namespaces
     * @param teams the names of the selected teams
     * @param namespaces the names of the selected namespaces, which need not exist
     */
    public record Row(String role, boolean isEverywhere, List<String> teams, List<String> namespaces) {
        public boolean isEmpty() {
            return !isEverywhere && teams.isEmpty() && namespaces.isEmpty();
        }

        private RoleBindings toAccess(AdminFacade gateway) {
            Role chosen = Role.withLabel(role).orElseThrow(() -> new IllegalArgumentException("Choose a role."));
            if (isEverywhere) {
                checkArgument(
                        teams.isEmpty() && namespaces.isEmpty(),
                        "To grant a role in all namespaces, deselect its teams and namespaces.");
                return RoleBindings.everywhere(chosen);
            }
            return RoleBindings.in(namespaces, chosen).union(gateway.teamRoles(teams, chosen));
        }
    }

    /**
     * The names of the existing teams and namespaces that the form offers, in alphabetical order.
     *
     * @param incarnations for each key such as {@code team/ml} or {@code namespace/alpha}, that key followed by a colon
     *     and an ID that a later one of the same name does not have
     */
    public record Choices(List<String> teams, List<String> namespaces, Map<String, String> incarnations) {
        static Choices of(AdminFacade gateway) {
            List<String> namespaces =
                    gateway.summaries().stream().map(NamespaceSummary::name).toList();
            Map<String, String> ids = new HashMap<>();
            namespaces.forEach(
                    name -> gateway.record(name).ifPresent(record -> ids.put("namespace/" + name, record.id())));
            gateway.teams().forEach(team -> ids.put("team/" + team.name(), team.id()));
            ids.replaceAll((key, id) -> key + ":" + id);
            return new Choices(gateway.teams().stream().map(Team::name).toList(), namespaces, ids);
        }
    }

    /**
     * Returns the field values that show the given roles in the form, with the highest role first.
     *
     * @param access the roles to show, from which the caller must have {@linkplain AdminFacade#withoutDeletedTeams
     *     removed the roles in deleted teams}. The form identifies teams only by name. If it showed a role in a deleted
     *     team, saving the form would grant that role in any new team of the same name.
     */
    static AccessFields of(RoleBindings access) {
        List<Row> rows = new ArrayList<>();
        for (Role role : List.of(Role.values()).reversed()) {
            rows.add(
                    role == access.everywhere()
                            ? new Row(role.label(), true, List.of(), List.of())
                            : new Row(role.label(), false, access.teamsWith(role), access.namespacesWith(role)));
        }
        rows.removeIf(Row::isEmpty);
        while (rows.size() < Role.values().length) {
            rows.add(new Row(Role.VIEWER.label(), false, List.of(), List.of()));
        }
        return new AccessFields(List.copyOf(rows), List.of());
    }

    /**
     * Returns the label of each role by where it applies, such as {@code team/ml}, {@code alpha} or {@code
     * all_namespaces}.
     */
    static Map<String, String> byScope(RoleBindings access) {
        Map<String, String> roles = new HashMap<>();
        if (access.everywhere() != null) {
            roles.put(EVERYWHERE, access.everywhere().label());
        }
        access.teams()
                .values()
                .forEach(
                        team -> roles.put(TEAM_PREFIX + team.name(), team.role().label()));
        access.namespaces().forEach((name, role) -> roles.put(name, role.label()));
        return roles;
    }

    /** Reverses {@link #byScope}. */
    static RoleBindings fromScopes(Map<String, String> roles, AdminFacade gateway) {
        RoleBindings access = RoleBindings.NONE;
        for (Role role : Role.values()) {
            Set<String> scopes = Maps.filterValues(roles, role.label()::equals).keySet();
            List<String> teams = scopes.stream()
                    .filter(scope -> scope.startsWith(TEAM_PREFIX))
                    .map(scope -> scope.substring(TEAM_PREFIX.length()))
                    .toList();
            access = access.union(scopes.contains(EVERYWHERE) ? RoleBindings.everywhere(role) : RoleBindings.NONE)
                    .union(gateway.teamRoles(teams, role))
                    .union(RoleBindings.in(
                            Sets.filter(scopes, scope -> !scope.equals(EVERYWHERE) && !scope.startsWith(TEAM_PREFIX)),
                            role));
        }
        return access;
    }

    static AccessFields from(Context ctx) {
        return new AccessFields(
                IntStream.range(0, Role.values().length)
                        .mapToObj(AccessFields::suffix)
                        .map(suffix -> new Row(
                                Parameters.formValue(ctx, "role" + suffix),
                                Parameters.formValue(ctx, "scope" + suffix).equals(ALL),
                                ctx.formParams("teams" + suffix),
                                ctx.formParams("namespaces" + suffix)))
                        .toList(),
                ctx.formParams("shown"));
    }

    /**
     * Returns the suffix that distinguishes the field names of a row. The rows have the fields {@code role},
     * {@code role2} and {@code role3}, for example.
     */
    public static String suffix(int row) {
        return row == 0 ? "" : Integer.toString(row + 1);
    }

    /** @throws IllegalArgumentException if the fields are invalid; the message is suitable for display to the user */
    RoleBindings toAccess(AdminFacade gateway) {
        Set<String> current = Set.copyOf(Choices.of(gateway).incarnations().values());
        for (String incarnation : shown) {
            checkArgument(
                    current.contains(incarnation),
                    "The %s was deleted after you opened this form. Check your selection, and submit it again.",
                    incarnation.replaceFirst(":.*", "").replace('/', ' '));
        }
        return rows.stream()
                .filter(row -> !row.isEmpty())
                .map(row -> row.toAccess(gateway))
                .reduce(RoleBindings::union)
                .orElseThrow(() ->
                        new IllegalArgumentException("Select at least one namespace or team, or all namespaces."));
    }
}
