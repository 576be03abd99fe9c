package io.rollcall.client;

import io.rollcall.v1.UpdateLeaderRequest;
import io.rollcall.v1.UpdateLeaderResponse;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The gateway's response to a leader report, in which a node states which node leads its cluster.
 *
 * @param accepted whether the gateway recorded the report
 * @param leaderId the id of the recorded leader after the call, or empty if there is none
 * @param term the Raft term that the gateway has recorded, or 0 if there is none
 * @param message if the report was not accepted, the gateway's explanation of why
 */
public record LeaderReport(boolean accepted, OptionalInt leaderId, long term, String message) {

    static UpdateLeaderRequest request(int leaderId, long incarnation, OptionalLong term) {
        UpdateLeaderRequest.Builder request =
                UpdateLeaderRequest.newBuilder().setLeaderId(leaderId).setIncarnation(incarnation);
        term.ifPresent(request::setTerm);
        return request.build();
    }

    static LeaderReport of(UpdateLeaderResponse reply) {
        return new LeaderReport(
                reply.getStatus().equals("updated"),
                reply.hasLeaderNodeId() ? OptionalInt.of(reply.getLeaderNodeId()) : OptionalInt.empty(),
                reply.getTerm(),
                reply.getMessage());
    }
}
