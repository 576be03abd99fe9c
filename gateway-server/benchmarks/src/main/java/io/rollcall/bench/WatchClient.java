package io.rollcall.bench;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.ManagedChannel;

/** Publishes and watches changes on one kind of server. */
interface WatchClient {
    /** Registers the node with the given "rack" metadata value. The result completes with the acknowledgment. */
    ListenableFuture<?> publish(ManagedChannel channel, int node, String rack);

    /** Starts watching for changes made from now on. */
    void watch(ManagedChannel channel, DeliveryRecorder deliveries);
}
