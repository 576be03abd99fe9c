package io.rollcall.client.internal.session;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.internal.connection.GatewayChannel;
import io.rollcall.client.internal.connection.RetryingCalls;
import io.rollcall.text.Printable;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RemoveNodeRequest;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The calls about a cluster's health that only the command line needs. Each throws a {@code GatewayException}. */
public final class HealthCalls {

    private HealthCalls() {}

    /** Returns the fields of the message {@code ClusterSummary} by name, as maps, lists and plain values. */
    public static Map<String, @Nullable Object> summary(GatewayClient client) {
        RetryingCalls calls = GatewayChannel.callsOf(client.channel());
        GetStatsRequest request = GetStatsRequest.newBuilder()
                .setNotBefore(calls.position().get())
                .setWithCluster(true)
                .build();
        var summary =
                calls.call(GatewayServiceGrpc.getGetStatsMethod(), request).getCluster();
        Map<String, @Nullable Object> fields = fields(summary);
        fields.put("nodes", summary.getNodesMap());
        fields.put(
                "not_ready",
                summary.getNotReadyList().stream().map(HealthCalls::fields).toList());
        fields.put(
                "issues",
                summary.getIssuesList().stream().map(HealthCalls::fields).toList());
        return fields;
    }

    private static Map<String, @Nullable Object> fields(Message message) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            fields.put(
                    field.getName(), field.hasPresence() && !message.hasField(field) ? null : message.getField(field));
        }
        return fields;
    }

    /**
     * Ends the session of a service under {@code rollcall run}, so that the gateway shows the service as failed (H2).
     * The caller must still close its {@code NodeSession}.
     */
    public static void reportFailure(GatewayClient client, long incarnation, String text) {
        RemoveNodeRequest.Builder request =
                failure(text).setNodeId(client.nodeId().orElseThrow()).setIncarnation(incarnation);
        GatewayChannel.callsOf(client.channel()).call(GatewayServiceGrpc.getRemoveNodeMethod(), request.build());
    }

    /**
     * Starts a session for a service only so that {@link #reportFailure} can end it, and returns the incarnation. A
     * failure can be reported only for a session, but a service may have none, for example because it has never passed
     * its health check. The new session never becomes ready, and does not replace an active session of the node.
     */
    public static long registerForFailure(GatewayClient client, NodeDescription service) {
        RegisterNodeRequest request = RegisterNodeRequest.newBuilder()
                .setNodeId(client.nodeId().orElseThrow())
                .setIpAddress(service.host())
                .setPort(service.port())
                .putAllMetadata(service.metadata())
                .setIncarnation(new SecureRandom().nextLong(1, Long.MAX_VALUE))
                .setJoining(true)
                .setLeaderIneligible(true)
                .setExclusive(true)
                .setNodesLimit(0)
                .build();
        GatewayChannel.callsOf(client.channel()).call(GatewayServiceGrpc.getRegisterNodeMethod(), request);
        return request.getIncarnation();
    }

    static RemoveNodeRequest.Builder failure(String text) {
        return RemoveNodeRequest.newBuilder().setFailure(Printable.line(text, Printable.MAX_MESSAGE_LENGTH));
    }
}
