package io.rollcall.server.admin.view;

import io.rollcall.server.api.xds.XdsStatus;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.Caller.NodeCaller;
import io.rollcall.server.base.identity.Caller.OperatorCaller;
import io.rollcall.server.base.identity.Caller.ReaderCaller;
import io.rollcall.server.store.audit.Nack;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of a namespace's xDS clients.
 *
 * @param streams the number of open xDS streams
 * @param excludedNodes the nodes that are excluded from xDS responses
 * @param nacks the number of responses that clients have rejected since the gateway started
 * @param lastNack the most recent rejection, or null if there was none
 */
public record XdsReport(
        int streams,
        List<ExcludedNode> excludedNodes,
        long nacks,
        @Nullable XdsNack lastNack) {
    /**
     * A node that is excluded from xDS responses.
     *
     * @param reason a short phrase, such as "registered by host name"
     */
    public record ExcludedNode(int nodeId, String reason) {}

    /**
     * An xDS client's rejection of a response.
     *
     * @param client the client's name, such as {@code node 7}
     * @param resources the rejected resource type, such as {@code endpoints}
     * @param message the client's error message
     */
    public record XdsNack(Instant at, String client, String resources, String message) {}

    public static XdsReport of(XdsStatus status) {
        return new XdsReport(
                status.streams(),
                status.excludedNodes().entrySet().stream()
                        .map(node -> new ExcludedNode(node.getKey().value(), node.getValue()))
                        .toList(),
                status.nacks(),
                status.lastNack().map(XdsReport::of).orElse(null));
    }

    private static XdsNack of(Nack nack) {
        return new XdsNack(nack.at(), name(nack.client().caller()), nack.resourceType(), nack.message());
    }

    private static String name(@Nullable Caller client) {
        if (client instanceof NodeCaller node) {
            return "node " + node.node();
        }
        if (client instanceof OperatorCaller operator) {
            return "operator " + operator.name();
        }
        return client instanceof ReaderCaller reader ? "reader " + reader.name() : "a client";
    }
}
