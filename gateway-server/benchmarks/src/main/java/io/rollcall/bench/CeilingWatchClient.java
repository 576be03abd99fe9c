package io.rollcall.bench;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.rollcall.v1.WatchNodesResponse;

/**
 * Publishes and watches changes on the {@link CeilingServer}. That server only relays bytes and builds no messages.
 * This client therefore publishes a complete watch message, like the one that a real gateway sends when a node
 * registers.
 *
 * @param message a watch message with one change, captured from a real gateway and used as a template
 */
record CeilingWatchClient(WatchNodesResponse message) implements WatchClient {
    private static final MethodDescriptor<byte[], byte[]> PUBLISH =
            RawMethod.of(CeilingServer.PUBLISH, RawMethod.BYTES);
    private static final MethodDescriptor<byte[], byte[]> WATCH = RawMethod.of(CeilingServer.WATCH, RawMethod.BYTES);

    @Override
    public ListenableFuture<?> publish(ManagedChannel channel, int node, String rack) {
        WatchNodesResponse.Builder change = message.toBuilder();
        change.getChangesBuilder().getChangesBuilder(0).getNodeBuilder().putMetadata(Nodes.RACK, rack);
        return ClientCalls.futureUnaryCall(
                channel.newCall(PUBLISH, CallOptions.DEFAULT), change.build().toByteArray());
    }

    @Override
    public void watch(ManagedChannel channel, DeliveryRecorder deliveries) {
        var _ = ClientCalls.asyncBidiStreamingCall(
                channel.newCall(WATCH, CallOptions.DEFAULT),
                deliveries.<byte[]>watcher(bytes -> GatewayWatchClient.racks(WatchNodesResponse.parseFrom(bytes))));
    }
}
