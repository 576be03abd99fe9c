package io.rollcall.systemtests.harness;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.GetStatsResponse;

/**
 * Checks whether the gateway accepts calls on a channel. The check uses {@code GetStats}, because every node and
 * operator may call that method.
 */
public final class StatsCalls {
    private StatsCalls() {}

    /** Returns the status code and error reason if the call is refused, or an empty string if it succeeds. */
    public static String refusal(Channel channel) {
        try {
            stats(channel);
            return "";
        } catch (StatusRuntimeException e) {
            return LongLivedClient.reason(e);
        }
    }

    public static int activeNodes(Channel channel) {
        return stats(channel).getActiveNodes();
    }

    private static GetStatsResponse stats(Channel channel) {
        return GatewayServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(JvmSetup.TIMEOUT)
                .getStats(GetStatsRequest.getDefaultInstance());
    }
}
