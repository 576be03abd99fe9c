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
 * Measures acknowledged registrations per second. Each node has its own connection, and registers a new session as soon
 * as the previous one is acknowledged. The gateway is compared with a build from another checkout (the baseline) and
 * with etcd. All servers use the same disk.
 *
 * <p>The benchmark client runs on the same CPUs as the servers. To use as little CPU time as possible, the client
 * handles all replies directly on its event loops.
 */
final class RegistrationBenchmark {
    private static final int MAX_IN_FLIGHT = 32;
    private static final Duration WARM_UP = Duration.ofSeconds(50);
    private static final Duration MEASUREMENT_TIME = Duration.ofSeconds(2);

    /**
     * Registers a node with a gateway. Each call uses a new incarnation (session ID), and therefore starts a new
     * session.
     */
    private static final Registrar GATEWAY_REGISTRAR = (channel, node) -> GatewayServiceGrpc.newFutureStub(channel)
            .withExecutor(MoreExecutors.directExecutor())
            .registerNode(Nodes.registration(node)
                    .setIncarnation(System.nanoTime() | 1)
                    .setNodesLimit(0)
                    .build());

    private final List<Build> builds;
    private final Path certs;
    private final Path scratch;

    RegistrationBenchmark(List<Build> builds, Path certs, Path scratch) {
        this.builds = builds;
        this.certs = certs;
        this.scratch = scratch;
    }

    /** Registers a node with the server under test. */
    interface Registrar {
        /** Sends a registration, and returns a future that completes when the server acknowledges it. */
        ListenableFuture<?> register(ManagedChannel channel, int node);
    }

    /**
     * A server under test, the simulated nodes that connect to it, and the registrar that registers them.
     *
     * @param server the process whose CPU time is measured
     */
    private record Target(ServerProcess server, Nodes nodes, Registrar registrar) {}

    Table measure() throws Exception {
        Table table = new Table(
                "Durable registrations" + Comparison.TITLE_SUFFIX,
                "server",
                "calls in flight",
                "registrations per second",
                "rate ratio (gateway / row)",
                "CPU µs per registration",
                "CPU time ratio (gateway / row)",
                "mean CPU µs");
        Map<String, Target> targets = new LinkedHashMap<>();
        try (Closer closer = Closer.create()) {
            for (Build build : builds) {
                ServerProcess gateway = closer.register(
                        ServerProcess.gateway(build, certs, scratch.resolve(build.name()), Nodes.UNLIMITED_RATES));
                Nodes nodes = closer.register(new Nodes(certs, gateway.port(), MAX_IN_FLIGHT));
                targets.put(build.name(), new Target(gateway, nodes, GATEWAY_REGISTRAR));
            }
            if (Etcd.isInstalled()) {
                ServerProcess etcd = closer.register(Etcd.start(certs, scratch));
                Nodes nodes = closer.register(Nodes.withoutTokens(certs, etcd.port(), MAX_IN_FLIGHT));
                targets.put(Etcd.NAME, new Target(etcd, nodes, new Etcd()));
            }
            Comparison.warmUp(
                    targets.values(),
                    WARM_UP,
                    (target, time) -> run(target, MAX_IN_FLIGHT, target.server.warmUpTime(time)));
            // First measure with one registration in flight at a time. This also warms up the servers for the more
            // important measurement, which uses concurrent registrations.
            compare(targets, 1, table);
            compare(targets, MAX_IN_FLIGHT, table);
        }
        return table;
    }

    /** Compares the servers and adds one table row per server. */
    private static void compare(Map<String, Target> targets, int inFlight, Table table) throws Exception {
        Comparison cpu = new Comparison();
        Map<String, Comparison.Measurement> measurements = new LinkedHashMap<>();
        targets.forEach((name, target) -> measurements.put(name, () -> {
            long before = target.server.cpuMicrosWhenIdle();
            Run run = run(target, inFlight, MEASUREMENT_TIME);
            cpu.add(name, (double) (target.server.cpuMicrosWhenIdle() - before) / run.acknowledged());
            return run.perSecond();
        }));
        Comparison rates = Comparison.of(measurements);
        for (String name : targets.keySet()) {
            table.row(
                    name,
                    inFlight,
                    Math.round(rates.median(name)),
                    rates.gatewayRatio(name),
                    cpu.median(name),
                    cpu.gatewayRatio(name),
                    cpu.mean(name));
        }
    }

    private static Run run(Target target, int nodes, Duration time) throws IOException, InterruptedException {
        Run run = new Run(target, time, nodes);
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

    /** One measurement, in which each node registers in a loop for a fixed time. */
    private static final class Run {
        private final Target target;
        private final Duration time;
        private final LongAdder acknowledged = new LongAdder();
        private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        private final CountDownLatch running;
        private final long started = System.nanoTime();
        private long ended;

        Run(Target target, Duration time, int nodes) {
            this.target = target;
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
            ManagedChannel channel = target.nodes.channels().get(node - 1);
            Futures.addCallback(target.registrar.register(channel, node), whenDone, MoreExecutors.directExecutor());
        }

        long acknowledged() {
            return acknowledged.sum();
        }

        double perSecond() {
            return acknowledged() / ((ended - started) / 1e9);
        }
    }
}
