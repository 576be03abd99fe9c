package io.rollcall.server.admin.jointoken;

import io.javalin.http.NotFoundResponse;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.jointoken.JoinTokenFacade.CreatedToken;
import io.rollcall.server.admin.node.NodeAction;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.admin.web.Operation.Done;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.text.Durations;

/** The operations that create and revoke join tokens. */
public final class JoinTokenOperations {
    private JoinTokenOperations() {}

    public static Operation<CreatedToken> create(String namespace, JoinTokenOptions options) {
        String details = options.describe() + " of " + namespace + ", "
                + Formats.count(options.maxUses(), "use", "uses") + " within " + Durations.format(options.lifetime())
                + (options.description().isEmpty() ? "" : ": " + options.description());
        return new Operation<>(
                new UserAction("create-join-token", namespace, NodeAction.auditedNode(options.identity()), details),
                Role.ADMINISTRATOR,
                namespace,
                (gateway, actor, _) -> new JoinTokenFacade(gateway).create(actor, namespace, options));
    }

    /**
     * Returns the operation that revokes a join token. It takes the stored token instead of an ID, because a user may
     * enter the whole secret as the ID by mistake, and the secret must not reach the audit log.
     */
    public static Operation<Done> revoke(JoinTokenRecord token) {
        String namespace = token.namespace().name();
        return Operation.withoutResult(
                new UserAction("revoke-join-token", namespace, "join token " + token.id() + " of " + namespace),
                Role.ADMINISTRATOR,
                namespace,
                (gateway, actor, reason) -> new JoinTokenFacade(gateway).revoke(actor, namespace, token.id(), reason));
    }

    /** Returns a stored join token. Responds with 404 if there is none that the viewer may see. */
    public static JoinTokenRecord requested(Viewer viewer, String namespace, String id) {
        return new JoinTokenFacade(viewer.facade())
                .all(viewer.managedNamespace(namespace).name()).stream()
                        .filter(token -> token.id().equals(id))
                        .findFirst()
                        .orElseThrow(() -> new NotFoundResponse("The namespace has no join token with this id."));
    }
}
