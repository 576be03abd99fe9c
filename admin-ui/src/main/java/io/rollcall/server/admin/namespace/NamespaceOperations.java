package io.rollcall.server.admin.namespace;

import io.javalin.http.ConflictResponse;
import io.javalin.http.Context;
import io.javalin.http.ServiceUnavailableResponse;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.admin.web.Operation.Done;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.leader.LeaderRegister;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.namespace.NamespaceEditor.Result;
import io.rollcall.server.tenant.namespace.NamespaceEditor.Step;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import java.io.IOException;
import java.util.stream.Collectors;

/** The operations on a namespace, which the pages and the API share. */
final class NamespaceOperations {
    private NamespaceOperations() {}

    /**
     * Checks the user's permission, records a creation or an update in the audit log, and stores it. A request that
     * changes nothing leaves no audit record, and neither does a dry run.
     *
     * @param reason the user's reason, or an empty string
     * @throws ChangeRefusedException if the document is refused; the namespace is then unchanged
     */
    static Result perform(Context ctx, AuditedActions actions, NamespaceChange change, String reason, boolean isDryRun)
            throws ChangeRefusedException {
        requireRole(ctx, actions, change);
        Result planned;
        try {
            if (!isDryRun) {
                change.restartIdleTime(Viewer.actor(ctx));
            }
            planned = change.apply(Viewer.actor(ctx), isDryRun ? Step.VALIDATE : Step.COMPARE);
            if (!isDryRun && planned.changes().isEmpty() && planned.needsWrite()) {
                change.store(Viewer.actor(ctx), planned); // Only the record of the named keys differs.
            }
        } catch (WriteConflictException _) {
            throw new ConflictResponse(WriteConflictException.MESSAGE);
        } catch (IOException e) {
            throw new ServiceUnavailableResponse("Nothing was changed: the store cannot be used: " + e.getMessage());
        }
        if (isDryRun || planned.changes().isEmpty()) {
            return planned;
        }
        UserAction action = action(change, planned.isNew(), planned.description());
        return actions.perform(
                ctx, change.permission().operation(action, (_, actor, _) -> change.store(actor, planned)), reason);
    }

    /** Checks the user's permission. See {@link NamespaceChange#hasNoEffect}. */
    static boolean hasNoEffect(Context ctx, AuditedActions actions, NamespaceChange change) {
        requireRole(ctx, actions, change);
        return change.hasNoEffect(Viewer.actor(ctx));
    }

    private static void requireRole(Context ctx, AuditedActions actions, NamespaceChange change) {
        String keys = change.document().keys().stream().map(NamespaceKey::name).collect(Collectors.joining(", "));
        actions.requireRole(
                ctx,
                change.permission()
                        .operation(
                                action(change, change.isCreation(), keys),
                                (_, actor, _) -> change.apply(actor, Step.COMPARE)));
    }

    private static UserAction action(NamespaceChange change, boolean isNew, String details) {
        String name = change.document().name().value();
        return new UserAction(
                isNew ? UserAction.CREATE_NAMESPACE : "configure-namespace",
                name,
                name + (details.isEmpty() ? "" : ": " + details));
    }

    /** See {@link NamespaceFacade#rotateCa}. */
    static Operation<ManagedNamespace> rotateCa(String namespace, boolean immediately) {
        return new Operation<>(
                new UserAction("rotate-ca", namespace, namespace + (immediately ? ", immediately" : "")),
                Role.ADMINISTRATOR,
                immediately ? NamespaceName.GATEWAY : namespace,
                (gateway, actor, _) -> new NamespaceFacade(gateway).rotateCa(actor, namespace, immediately));
    }

    /** See {@link NamespaceFacade#forceRotation}. */
    static Operation<ManagedNamespace> forceRotation(String namespace) {
        return new Operation<>(
                new UserAction("rotate-ca", namespace, namespace + ", next step forced"),
                Role.ADMINISTRATOR,
                namespace,
                (gateway, actor, _) -> new NamespaceFacade(gateway).forceRotation(actor, namespace));
    }

    /** See {@link NamespaceFacade#resetBootstrap}. */
    static Operation<Done> resetBootstrap(String namespace, long epoch, boolean force) {
        return Operation.withoutResult(
                new UserAction("reset-cluster", namespace, namespace + ", epoch " + epoch),
                Role.OPERATOR,
                namespace,
                (gateway, actor, reason) ->
                        new NamespaceFacade(gateway).resetBootstrap(actor, namespace, epoch, force, reason));
    }

    /** See {@link NamespaceFacade#clearLeader}. */
    static Operation<Done> clearLeader(NamespaceSummary namespace) {
        String name = namespace.name();
        return Operation.withoutResult(
                        new UserAction("clear-leader", name, name + ", term " + namespace.term()),
                        Role.OPERATOR,
                        name,
                        (gateway, actor, reason) -> new NamespaceFacade(gateway).clearLeader(actor, name, reason))
                .skippedIf(gateway -> gateway.summary(name)
                        .filter(NamespaceOperations::hasNothingToClear)
                        .map(_ -> new Done()));
    }

    static boolean hasNothingToClear(NamespaceSummary namespace) {
        LeaderRegister register = namespace.cluster().state().leader();
        return register.term() == 0 && register.leader() == null;
    }

    /**
     * Returns {@code name} if the gateway serves that namespace, or still stores data for it. Responds with 404
     * otherwise.
     */
    static String servedOrStoredNamespace(Viewer viewer, String name) {
        AdminFacade facade = viewer.facade();
        if (facade.summary(name).isEmpty()
                && facade.managed(name).isEmpty()
                && new NamespaceFacade(facade)
                        .unserved().stream()
                                .noneMatch(stored -> stored.name().value().equals(name))) {
            throw viewer.notServed(name);
        }
        return name;
    }

    /** See {@link NamespaceFacade#delete}. */
    static Operation<Boolean> delete(Viewer viewer, String namespace, boolean force) {
        return new NamespaceFacade(viewer.facade())
                .permissionToDelete(namespace)
                .operation(
                        new UserAction("delete-namespace", namespace, namespace + (force ? ", forced" : "")),
                        (gateway, actor, _) -> new NamespaceFacade(gateway).delete(actor, namespace, force));
    }
}
