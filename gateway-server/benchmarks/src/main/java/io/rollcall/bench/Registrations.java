package io.rollcall.bench;

import com.google.common.io.Closer;
import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.ManagedChannel;
import io.rollcall.v1.GatewayServiceGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Measures acknowledged registrations a second: a number of nodes, each on its own connection, each registering a new
 * session as soon as the previous one is acknowledged. Beside the gateway: the baseline, and etcd on the same disk.
 *
 * <p>The client takes answers on its event loops, from the gateway and from etcd alike: it shares the processors with them.
 */
final class Registrations {
    private static final int MAX_IN_FLIGHT = 32;
    private static final Duration WARM_UP = Duration.ofSeconds(25);
    private static final Duration TIME = Duration.ofSeconds(2);

    /** A new session of the node. */
    private static final Registering IN_GATEWAY = (channel, node) -> GatewayServiceGrpc.newFutureStub(channel)
            .withExecutor(MoreExecutors.directExecutor())
            .registerNode(Nodes.registration(node)
                    .setIncarnation(System.nanoTime() | 1)
                    .setNodesLimit(0)
                    .build());

    private final List<Build> builds;
    private final Path certs;
    private final Path scratch;

    Registrations(List<Build> builds, Path certs, Path scratch) {
        this.builds = builds;
        this.certs = certs;
        this.scratch = scratch;
    }

    /** Registers a node in some server. */
    interface Registering {
        /** @return done when the server has acknowledged it */
        ListenableFuture<?> register(ManagedChannel channel, int node);
    }

    /**
     * A server, and the connections of its nodes.
     *
     * @param server whose processor time is measured
     */
    private record Peer(ServerProcess server, Nodes nodes, Registering how) {}

    Table measure() throws Exception {
        Table table = new Table(
                "Durable registrations" + Comparison.MEDIANS,
                "server",
                "in flight",
                "per second",
                "gateway / server",
                "CPU µs each",
                "gateway / server");
        Map<String, Peer> peers = new LinkedHashMap<>();
        try (Closer closer = Closer.create()) {
            for (Build build : builds) {
                ServerProcess gateway = closer.register(
                        ServerProcess.gateway(build, certs, scratch.resolve(build.name()), Nodes.UNLIMITED_RATES));
                Nodes nodes = closer.register(new Nodes(certs, gateway.port(), MAX_IN_FLIGHT));
                peers.put(build.name(), new Peer(gateway, nodes, IN_GATEWAY));
            }
            if (Etcd.isInstalled()) {
                ServerProcess etcd = closer.register(Etcd.start(certs, scratch));
                Nodes nodes = closer.register(Nodes.withoutTokens(certs, etcd.port(), MAX_IN_FLIGHT));
                peers.put(Etcd.NAME, new Peer(etcd, nodes, new Etcd()));
            }
            for (Peer peer : peers.values()) {
                run(peer, MAX_IN_FLIGHT, peer.server.warmUpTime(WARM_UP));
            }
            // The single node comes first, so that it extends the warm-up for the main figure.
            compare(peers, 1, table);
            compare(peers, MAX_IN_FLIGHT, table);
        }
        return table;
    }

    /** Measures each in turn, and adds a row for each. */
    private static void compare(Map<String, Peer> peers, int inFlight, Table table) throws Exception {
        Comparison cpu = new Comparison();
        Map<String, Comparison.Figure> figures = new LinkedHashMap<>();
        peers.forEach((name, peer) -> figures.put(name, () -> {
            long before = peer.server.workMicros();
            Run run = run(peer, inFlight, TIME);
            cpu.add(name, (double) (peer.server.workMicros() - before) / run.acknowledged());
            return run.perSecond();
        }));
        Comparison rates = Comparison.of(figures);
        for (String name : peers.keySet()) {
            table.row(
                    name,
                    inFlight,
                    Math.round(rates.median(name)),
                    rates.gatewayTo(name),
                    cpu.median(name),
                    cpu.gatewayTo(name));
        }
    }

    private static Run run(Peer peer, int nodes, Duration time) throws IOException, InterruptedException {
        Run run = new Run(peer, time, nodes);
        for (int node = 1; node <= nodes; node++) {
            run.next(node);
        }
        run.running.await();
        run.ended = System.nanoTime();
        Throwable failed = run.failure.get();
        if (failed != null) {
            throw new IOException("a registration failed: " + failed, failed);
        }
        return run;
    }

    /** A run with a number of nodes for a fixed time. */
    private static final class Run {
        private final Peer peer;
        private final Duration time;
        private final LongAdder acknowledged = new LongAdder();
        private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        private final CountDownLatch running;
        private final long started = System.nanoTime();
        private long ended;

        Run(Peer peer, Duration time, int nodes) {
            this.peer = peer;
            this.time = time;
            this.running = new CountDownLatch(nodes);
        }

        void next(int node) {
            if (System.nanoTime() - started > time.toNanos() || failure.get() != null) {
                running.countDown();
                return;
            }
            FutureCallback<Object> whenDone = new FutureCallback<>() {
                @Override
                public void onSuccess(@Nullable Object reply) {
                    acknowledged.increment();
                    next(node);
                }

                @Override
                public void onFailure(Throwable e) {
                    failure.compareAndSet(null, e);
                    running.countDown();
                }
            };
            ManagedChannel channel = peer.nodes.channels().get(node - 1);
            Futures.addCallback(peer.how.register(channel, node), whenDone, MoreExecutors.directExecutor());
        }

        long acknowledged() {
            return acknowledged.sum();
        }

        double perSecond() {
            return acknowledged() / ((ended - started) / 1e9);
        }
    }
}
