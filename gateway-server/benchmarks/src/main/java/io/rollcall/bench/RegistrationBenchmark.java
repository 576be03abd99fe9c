package io.rollcall.bench;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import io.rollcall.bench.Comparison.Samples;
import io.rollcall.bench.Nodes.Registrar;
import io.rollcall.v1.GatewayServiceGrpc;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Measures acknowledged registrations per second. Each node has its own connection, and registers a new session as soon
 * as the previous one is acknowledged. The gateway is compared with a build from another checkout (the baseline) and
 * with etcd. All servers use the same disk.
 *
 * <p>The benchmark client runs on the same CPUs as the servers. To use as little CPU time as possible, the client
 * handles all replies directly on its event loops.
 */
record RegistrationBenchmark(Testbed testbed) {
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

    void measure() throws Exception {
        List<Target> targets = testbed.startGateways(MAX_IN_FLIGHT, Nodes.UNLIMITED_RATES);
        testbed.startEtcd(MAX_IN_FLIGHT).ifPresent(targets::add);
        Comparison.warmUp(targets, WARM_UP, (target, time) -> run(target, MAX_IN_FLIGHT, time));
        // Measure one registration at a time first. That run also warms up the servers for the more important
        // measurement with many concurrent registrations.
        for (int inFlight : List.of(1, MAX_IN_FLIGHT)) {
            Comparison comparison = new Comparison();

            targets.forEach(
                    target -> comparison.add(target.name(), samples -> measureRound(target, inFlight, samples)));
            comparison.run().print("Durable registrations, " + inFlight + " in flight");
        }
    }

    private static void measureRound(Target target, int inFlight, Samples samples) throws Exception {
        long cpu = target.server().cpuMicrosWhenIdle();
        long start = System.nanoTime();
        long acknowledged = run(target, inFlight, MEASUREMENT_TIME);
        samples.add("registrations per second", acknowledged / ((System.nanoTime() - start) / 1e9));
        samples.add("CPU per registration, µs", (double) (target.server().cpuMicrosWhenIdle() - cpu) / acknowledged);
    }

    /** Lets each node register in a loop for the given time, and returns the number of acknowledgments. */
    private static long run(Target target, int nodes, Duration time) throws IOException, InterruptedException {
        long end = System.nanoTime() + time.toNanos();
        LongAdder count = new LongAdder();
        List<ListenableFuture<Void>> loops = new ArrayList<>();
        for (int node = 1; node <= nodes; node++) {
            loops.add(registerUntil(end, target, node, count));
        }
        Nodes.await(Futures.allAsList(loops));
        return count.sum();
    }

    private static ListenableFuture<Void> registerUntil(long end, Target target, int node, LongAdder count) {
        if (System.nanoTime() - end > 0) {
            return Futures.immediateVoidFuture();
        }
        count.increment();
        Registrar registrar = target.isEtcd() ? Etcd::register : GATEWAY_REGISTRAR;
        return Futures.transformAsync(
                registrar.register(target.nodes().channels().get(node - 1), node),
                _ -> registerUntil(end, target, node, count),
                MoreExecutors.directExecutor());
    }
}
