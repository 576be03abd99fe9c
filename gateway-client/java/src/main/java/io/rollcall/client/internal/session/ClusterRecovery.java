package io.rollcall.client.internal.session;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.internal.connection.GatewayChannel;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.RecoverClusterRequest;
import java.security.SecureRandom;

/** Calls the gateway's {@code RecoverCluster} RPC. Only the command {@code rollcall volume recover} uses this class. */
public final class ClusterRecovery {
    private ClusterRecovery() {}

    /**
     * Opens a new epoch, and returns it. {@code RecoverClusterRequest} in {@code gateway.proto} explains the
     * parameters.
     */
    public static long openEpoch(GatewayClient client, long memberOfEpoch, long endedEpoch) {
        RecoverClusterRequest request = RecoverClusterRequest.newBuilder()
                .setNodeId(client.nodeId().orElseThrow())
                .setAttempt(new SecureRandom().nextLong(1, Long.MAX_VALUE))
                .setMemberOfEpoch(memberOfEpoch)
                .setEpoch(endedEpoch)
                .build();
        return GatewayChannel.callsOf(client.channel())
                .call(GatewayServiceGrpc.getRecoverClusterMethod(), request)
                .getEpoch();
    }
}
