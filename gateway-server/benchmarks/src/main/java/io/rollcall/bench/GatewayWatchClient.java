package io.rollcall.bench;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.ManagedChannel;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetLeaderResponse;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchNodesResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Publishes changes on a gateway by registering nodes, and receives the changes with WatchNodes. */
final class GatewayWatchClient implements WatchClient {

    /**
     * Makes one change on the gateway, and returns the watch message that reports the change. No other client may make
     * changes during this call.
     */
    static WatchNodesResponse captureMessage(Path certs, int port) throws IOException, InterruptedException {
        GatewayWatchClient client = new GatewayWatchClient();
        try (Nodes nodes = new Nodes(certs, port, 1)) {
            ManagedChannel channel = nodes.channels().getFirst();
            Nodes.await(client.publish(channel, 1, DeliveryRecorder.now()));
            WatchNodesRequest request = watchRequest(channel);
            Nodes.await(client.publish(channel, 1, DeliveryRecorder.now()));
            return GatewayServiceGrpc.newBlockingStub(channel)
                    .watchNodes(request)
                    .next();
        }
    }

    @Override
    public ListenableFuture<?> publish(ManagedChannel channel, int node, String rack) {
        return GatewayServiceGrpc.newFutureStub(channel)
                .registerNode(Nodes.registration(node, rack).setNodesLimit(0).build());
    }

    @Override
    public void watch(ManagedChannel channel, DeliveryRecorder deliveries) {
        GatewayServiceGrpc.newStub(channel)
                .watchNodes(watchRequest(channel), deliveries.watcher(GatewayWatchClient::racks));
    }

    static List<String> racks(WatchNodesResponse message) {
        return message.getChanges().getChangesList().stream()
                .map(change -> change.getNode().getMetadataOrDefault(Nodes.RACK, ""))
                .toList();
    }

    /** Returns a request to watch the changes after the current revision. */
    private static WatchNodesRequest watchRequest(ManagedChannel channel) {
        GetLeaderResponse now =
                GatewayServiceGrpc.newBlockingStub(channel).getLeader(GetLeaderRequest.getDefaultInstance());
        return WatchNodesRequest.newBuilder()
                .setAfterRevision(now.getRevision())
                .setRegistryId(now.getRegistryId())
                .setBranch(now.getBranch())
                .build();
    }
}
