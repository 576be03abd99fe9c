package io.rollcall.client.internal.session;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.LeaderReport;
import io.rollcall.client.Node;
import io.rollcall.client.internal.connection.GatewayChannel;
import io.rollcall.client.internal.connection.Replies;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.UpdateLeaderRequest;
import java.util.OptionalLong;

/** Builds the requests in which a node reports the leader. */
public final class LeaderReports {
    private LeaderReports() {}

    static UpdateLeaderRequest request(int leaderId, long incarnation, OptionalLong term) {
        UpdateLeaderRequest.Builder request =
                UpdateLeaderRequest.newBuilder().setLeaderId(leaderId).setIncarnation(incarnation);
        term.ifPresent(request::setTerm);
        return request.build();
    }

    /**
     * Sends one leader report for the command line, which has no session of its own. The report uses the incarnation of
     * the process that is currently registered as the client's node.
     *
     * @throws GatewayException if the gateway refused the call or was unreachable
     * @throws IllegalStateException if the node is not registered, or the certificate does not belong to a node
     */
    public static LeaderReport sendInListedSession(GatewayClient client, int leaderId, OptionalLong term) {
        int ownId = client.nodeId()
                .orElseThrow(() -> new IllegalStateException(
                        "this client is not a node; this operation requires a node certificate"));
        Node listed = client.nodes()
                .find(ownId)
                .orElseThrow(() -> new IllegalStateException("node " + ownId + " is not registered"));
        UpdateLeaderRequest request = request(leaderId, listed.incarnation(), term);
        return Replies.leaderReport(
                GatewayChannel.callsOf(client.channel()).call(GatewayServiceGrpc.getUpdateLeaderMethod(), request));
    }
}
