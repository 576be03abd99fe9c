package io.rollcall.server.store.audit;

import com.google.common.hash.Hashing;
import io.rollcall.protocol.SupervisorStatus;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.CommandOutcome;
import io.rollcall.server.registry.NamespaceState;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Finds the requests for a supervised cluster's CA, which the audit log must record (S5). A new node under
 * {@code rollcall run} does not have that CA yet. It requests the CA from the existing members by registering with a
 * public key in its metadata.
 */
final class CaRequestAudit {
    private CaRequestAudit() {}

    /**
     * Returns the SHA-256 hash of the request that a command has added to its node's metadata, or empty if there is no
     * new request. A request stays in the metadata until it is answered, so it is logged only when it changes. The node
     * can put any text into it, so only its hash is logged.
     */
    static Optional<String> hashOfNewRequest(CommandOutcome outcome) {
        if (!(outcome.parameters().get("node") instanceof Integer number)) {
            return Optional.empty();
        }
        NodeId node = NodeId.of(number);
        return requestOf(node, outcome.after())
                .filter(request -> !requestOf(node, outcome.before()).equals(Optional.of(request)))
                .map(request -> Hashing.sha256()
                        .hashString(request, StandardCharsets.UTF_8)
                        .toString());
    }

    private static Optional<String> requestOf(NodeId id, NamespaceState state) {
        return state.live(id).map(node -> node.details().metadata().get(SupervisorStatus.CA_REQUEST_KEY));
    }
}
