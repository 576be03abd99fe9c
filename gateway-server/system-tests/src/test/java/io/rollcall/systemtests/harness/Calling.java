package io.rollcall.systemtests.harness;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.GetStatsResponse;

/** One call that any member may make, and what came of it. */
public final class Calling {
    private Calling() {}

    /** Empty: it went through; else code and reason. */
    public static String refusal(Channel channel) {
        try {
            var unused = stats(channel);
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
