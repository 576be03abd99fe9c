package io.rollcall.server.admin.accounts;

import static com.google.common.base.Preconditions.checkArgument;

import io.javalin.http.Context;
import io.rollcall.server.admin.page.Parameters;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import java.util.Arrays;
import java.util.List;

/**
 * The values of the form fields that select a role and the namespaces in which the role applies. The account form and
 * the API token form share these fields. The values are kept exactly as the user submitted them.
 *
 * @param role the label of a role, such as {@code viewer}
 * @param scope {@value #ALL} or {@value #NAMED}
 * @param namespaces namespace names separated by spaces or commas; used if the scope is {@value #NAMED}
 */
public record AccessFields(String role, String scope, String namespaces) {

    public static final String ALL = "all";
    public static final String NAMED = "named";

    /** The values with which a new form starts. They grant the least privilege: the viewer role and no namespaces. */
    static final AccessFields DEFAULTS = new AccessFields(Role.VIEWER.label(), NAMED, "");

    /**
     * Returns the field values that represent an account's role and namespaces. An account has the same role in all of
     * its namespaces, so one role field is enough. An account whose last namespace was deleted has no role.
     */
    static AccessFields of(RoleBindings access) {
        Role globalRole = access.everywhere();
        return globalRole == null
                ? new AccessFields(
                        access.namespaces().values().stream()
                                .findFirst()
                                .orElse(Role.VIEWER)
                                .label(),
                        NAMED,
                        String.join(" ", access.namespaces().keySet()))
                : new AccessFields(globalRole.label(), ALL, "");
    }

    static AccessFields from(Context ctx) {
        return new AccessFields(
                Parameters.formValue(ctx, "role"),
                Parameters.formValue(ctx, "scope"),
                Parameters.formValue(ctx, "namespaces"));
    }

    /** Returns the roles that the form offers. */
    public List<Role> roles() {
        return List.of(Role.values());
    }

    /**
     * Converts the submitted fields to an {@link RoleBindings}.
     *
     * @throws IllegalArgumentException if the fields are invalid; the message is suitable for display to the user
     */
    RoleBindings toAccess() {
        Role chosen = Role.withLabel(role).orElseThrow(() -> new IllegalArgumentException("Choose a role."));
        List<String> names = Arrays.stream(namespaces.split("[\\s,]+"))
                .filter(name -> !name.isEmpty())
                .toList();
        if (scope.equals(ALL)) {
            checkArgument(names.isEmpty(), "To grant access to all namespaces, leave the namespace list empty.");
            return RoleBindings.everywhere(chosen);
        }
        checkArgument(!names.isEmpty(), "Enter at least one namespace, or choose all namespaces.");
        return RoleBindings.in(names, chosen);
    }
}
