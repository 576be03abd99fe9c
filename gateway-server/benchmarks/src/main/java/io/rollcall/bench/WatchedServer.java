package io.rollcall.bench;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.ManagedChannel;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A server together with the clients that watch it. Measures the CPU time and latency of delivering changes. */
final class WatchedServer implements Closeable {
    private static final int PUBLISHERS = 64;
    private static final Duration RAMP_UP = Duration.ofMillis(500);

    private final ServerProcess server;
    private final Nodes nodes;
    private final WatchClient client;
    private final Workload workload;
    private final DeliveryRecorder deliveries = new DeliveryRecorder();
    private double p99Millis;

    /**
     * @param nodes the simulated nodes that act as watchers and publishers; there must be {@link Workload#connections}
     *     of them
     */
    WatchedServer(ServerProcess server, Nodes nodes, WatchClient client, Workload workload) {
        this.server = server;
        this.nodes = nodes;
        this.client = client;
        this.workload = workload;
    }

    /** Publishes and watches changes on one kind of server. */
    interface WatchClient {
        /**
         * Registers the node with the given "rack" metadata value, and returns a future that completes when the server
         * acknowledges the change.
         */
        ListenableFuture<?> publish(ManagedChannel channel, int node, String rack);

        /** Starts watching for changes made from now on. */
        void watch(ManagedChannel channel, DeliveryRecorder deliveries);
    }

    /** The size of a benchmark run: how many watchers there are, and how many changes each receives per second. */
    record Workload(int watchers, int perSecond) {
        /**
         * Returns the number of connections needed. A watcher and a publisher can share a connection, so this is the
         * number of watchers or the number of publishers, whichever is larger.
         */
        int connections() {
            return Math.max(watchers, PUBLISHERS);
        }
    }

    int port() {
        return server.port();
    }

    void openWatches() throws IOException, InterruptedException {
        nodes.register((channel, node) -> client.publish(channel, node, DeliveryRecorder.now()));
        for (ManagedChannel channel : nodes.channels().subList(0, workload.watchers)) {
            client.watch(channel, deliveries);
        }
    }

    void warmUp(Duration time) throws IOException, InterruptedException {
        measure(server.warmUpTime(time));
    }

    /** Publishes changes for the given time, and returns the server's CPU time per delivery in microseconds. */
    double measure(Duration time) throws IOException, InterruptedException {
        ScheduledExecutorService publisher = Executors.newSingleThreadScheduledExecutor();
        try {
            int[] turn = {0};
            publisher.scheduleAtFixedRate(
                    () -> publish(turn[0]++ % PUBLISHERS + 1),
                    0,
                    TimeUnit.SECONDS.toMicros(1) / workload.perSecond,
                    TimeUnit.MICROSECONDS);
            Thread.sleep(RAMP_UP.toMillis());
            deliveries.reset();
            long cpu = server.cpuMicros();
            Thread.sleep(time.toMillis());
            cpu = server.cpuMicros() - cpu;
            List<Long> delays = deliveries.delays();
            p99Millis = delays.get((int) (delays.size() * 0.99)) / 1e6;
            return (double) cpu / delays.size();
        } finally {
            publisher.shutdownNow();
        }
    }

    /**
     * Returns the 99th percentile of the time from publishing a change to its delivery, in milliseconds. Covers only
     * the most recent measurement.
     */
    double p99Millis() {
        return p99Millis;
    }

    private void publish(int node) {
        client.publish(nodes.channels().get(node - 1), node, DeliveryRecorder.now());
    }

    @Override
    public void close() throws IOException {
        nodes.close();
        server.close();
    }
}
