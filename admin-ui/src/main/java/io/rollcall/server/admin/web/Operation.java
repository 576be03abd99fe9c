package io.rollcall.server.admin.web;

import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.viewer.Actor;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Delegation;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;

/**
 * A change that a user can request on a page or through the API. The page and the API route both pass this record to
 * {@link AuditedActions#perform}, so they require the same role and write the same audit record.
 *
 * <p>To add an action, work in its subject's package, such as {@code jointoken}. Add a method to the subject's facade,
 * and check the user's role in that method. Define an operation, and perform it from both a page and an API route. Add
 * the request and the response as records in {@code gateway-client/admin-api}, and the route to {@code openapi.yaml}.
 * List both routes in the test resource {@code role-matrix.txt}, with the permission that each requires.
 *
 * @param action the content of the audit record
 * @param scope the namespace in which the user needs the role, or {@link NamespaceName#GATEWAY} for all namespaces
 * @param delegation whether a user who lacks the role in {@code scope} may still perform the operation, as an
 *     administrator of the namespace's team
 * @param shortcut returns the result if the state is already what the operation would make it. The operation is then
 *     neither recorded nor applied
 * @param <T> the type of the result
 */
public record Operation<T>(
        UserAction action,
        Role role,
        String scope,
        Delegation delegation,
        Effect<T> effect,
        Function<AdminFacade, Optional<T>> shortcut) {

    public Operation(UserAction action, Role role, String scope, Delegation delegation, Effect<T> effect) {
        this(action, role, scope, delegation, effect, _ -> Optional.empty());
    }

    public Operation(UserAction action, Role role, String scope, Effect<T> effect) {
        this(action, role, scope, Delegation.NONE, effect);
    }

    /** Returns a copy with the given {@link #shortcut}. */
    public Operation<T> skippedIf(Function<AdminFacade, Optional<T>> isAlreadyDone) {
        return new Operation<>(action, role, scope, delegation, effect, isAlreadyDone);
    }

    /** Returns whether these roles permit the operation, directly or through the namespace's team. */
    boolean isPermittedFor(RoleBindings access) {
        return access.allows(role, scope) || delegation.team() != null;
    }

    /**
     * The code that applies an operation's change. It makes the change through the {@code AdminFacade} that it
     * receives, which enforces the user's permissions.
     */
    @FunctionalInterface
    public interface Effect<T> {
        T apply(AdminFacade gateway, Actor actor, String reason) throws IOException, ChangeRefusedException;
    }

    /** An {@link Effect} that has no result. */
    @FunctionalInterface
    public interface VoidEffect {
        void apply(AdminFacade gateway, Actor actor, String reason) throws IOException, ChangeRefusedException;
    }

    /** The result of an operation that has nothing to return. */
    public record Done() {}

    public static Operation<Done> withoutResult(UserAction action, Role role, String scope, VoidEffect effect) {
        return new Operation<>(action, role, scope, (gateway, actor, reason) -> {
            effect.apply(gateway, actor, reason);
            return new Done();
        });
    }
}
