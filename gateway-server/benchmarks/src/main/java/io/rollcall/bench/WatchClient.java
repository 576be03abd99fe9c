package io.rollcall.bench;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.ManagedChannel;

/** Publishes and watches changes on one kind of server. */
interface WatchClient {
    /**
     * Publishes a change by registering the node with the given value for its metadata key "rack". The returned future
     * completes when the server has acknowledged the registration.
     */
    ListenableFuture<?> publish(ManagedChannel channel, int node, String rack);

    /** Starts watching for changes made from now on. */
    void watch(ManagedChannel channel, DeliveryRecorder deliveries);
}
