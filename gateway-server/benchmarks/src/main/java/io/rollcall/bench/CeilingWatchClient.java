package io.rollcall.bench;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.rollcall.v1.WatchNodesResponse;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Publishes and watches changes on the {@link CeilingServer}. That server only relays bytes and builds no messages.
 * This client therefore publishes a complete watch message, like the one that a real gateway sends when a node
 * registers.
 */
final class CeilingWatchClient implements WatchedServer.WatchClient {
    private static final MethodDescriptor<byte[], byte[]> PUBLISH =
            RawMethod.of(CeilingServer.PUBLISH, RawMethod.BYTES);
    private static final MethodDescriptor<byte[], byte[]> WATCH = RawMethod.of(CeilingServer.WATCH, RawMethod.BYTES);

    private final WatchNodesResponse message;

    private CeilingWatchClient(WatchNodesResponse message) {
        this.message = message;
    }

    /**
     * Starts a {@link CeilingServer} and connects the workload's clients to it.
     *
     * @param message a watch message with one change, captured from a real gateway and used as a template
     */
    static WatchedServer start(Path certs, WatchNodesResponse message, WatchedServer.Workload workload)
            throws IOException {
        ServerProcess ceiling = ServerProcess.ceiling(certs, 0);
        Nodes nodes = new Nodes(certs, ceiling.port(), workload.connections());
        return new WatchedServer(ceiling, nodes, new CeilingWatchClient(message), workload);
    }

    @Override
    public ListenableFuture<?> publish(ManagedChannel channel, int node, String rack) {
        WatchNodesResponse.Builder change = message.toBuilder();
        change.getChangesBuilder().getChangesBuilder(0).getNodeBuilder().putMetadata(Nodes.RACK, rack);
        return ClientCalls.futureUnaryCall(
                channel.newCall(PUBLISH, CallOptions.DEFAULT), change.build().toByteArray());
    }

    @Override
    public void watch(ManagedChannel channel, DeliveryRecorder deliveries) {
        var unused = ClientCalls.asyncBidiStreamingCall(
                channel.newCall(WATCH, CallOptions.DEFAULT),
                deliveries.<byte[]>watcher(bytes -> GatewayWatchClient.racks(WatchNodesResponse.parseFrom(bytes))));
    }
}
