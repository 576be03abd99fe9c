package io.rollcall.bench;

import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Records how long changes take to reach watchers. To publish a change, the benchmark writes the current time into a
 * node's "rack" metadata entry. Each watcher subtracts that time from the time at which it receives the change.
 */
final class DeliveryRecorder {
    private final List<Watcher<?>> watchers = new ArrayList<>();
    private final Queue<Long> delays = new ConcurrentLinkedQueue<>();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    /**
     * Extracts the send times from a watch message. Each changed node carries its send time in its "rack" metadata
     * entry.
     */
    interface RackExtractor<M> {
        List<String> of(M message) throws IOException;
    }

    /**
     * Returns {@link System#nanoTime} as a string. A publisher stores this send time in the node's "rack" metadata
     * entry.
     */
    static String now() {
        return Long.toString(System.nanoTime());
    }

    /** Adds a watcher that parses its messages with the given extractor. */
    <M> StreamObserver<M> watcher(RackExtractor<M> racks) {
        Watcher<M> watcher = new Watcher<>(racks);
        watchers.add(watcher);
        return watcher;
    }

    /** Discards the latencies recorded so far. */
    void reset() {
        delays.clear();
        watchers.forEach(watcher -> watcher.hasReceived = false);
    }

    /**
     * Returns the sorted latencies of all deliveries, in nanoseconds.
     *
     * @throws IOException if a watch failed, no deliveries were recorded, or a watcher has received no change since the
     *     last reset
     */
    List<Long> delays() throws IOException {
        requireOpen();
        long starved = watchers.stream().filter(watcher -> !watcher.hasReceived).count();
        List<Long> sorted = delays.stream().sorted().toList();
        if (starved > 0 || sorted.isEmpty()) {
            throw new IOException(starved + " of " + watchers.size() + " watchers received no change (" + sorted.size()
                    + " deliveries in total)");
        }
        return sorted;
    }

    void requireOpen() throws IOException {
        Throwable failed = failure.get();
        if (failed != null) {
            throw new IOException("a watch failed: " + failed, failed);
        }
    }

    private final class Watcher<M> implements StreamObserver<M> {
        private final RackExtractor<M> racks;
        private volatile boolean hasReceived;

        Watcher(RackExtractor<M> racks) {
            this.racks = racks;
        }

        @Override
        public void onNext(M message) {
            try {
                for (String sent : racks.of(message)) {
                    delays.add(System.nanoTime() - Long.parseLong(sent));
                    hasReceived = true;
                }
            } catch (IOException e) {
                onError(e);
            }
        }

        @Override
        public void onError(Throwable e) {
            failure.compareAndSet(null, e);
        }

        @Override
        public void onCompleted() {
            onError(new IOException("the server closed the stream"));
        }
    }
}
