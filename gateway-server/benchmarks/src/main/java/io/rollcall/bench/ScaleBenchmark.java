package io.rollcall.bench;

import com.google.common.io.Closer;
import com.google.common.util.concurrent.ListenableFuture;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetLeaderRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * Runs {@value #NODES} nodes, each with its own connection and heartbeat stream, for ten minutes. Then kills the gateway
 * and restarts it. The benchmark fails if any node loses its session.
 */
final class ScaleBenchmark {
    private static final int NODES = 10_000;
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(5);
    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration MAX_RECOVERY_TIME = Duration.ofMinutes(5);
    private static final Duration RUN_TIME = Duration.ofMinutes(10);

    private final Build build;
    private final Path certs;
    private final Path scratch;
    private final Table table = new Table(
            NODES + " nodes with a heartbeat every " + HEARTBEAT_INTERVAL.toSeconds() + " s", "metric", "value");

    /** When each node's heartbeat was last acknowledged, as a {@link System#nanoTime} value. */
    private final AtomicLongArray acknowledgedAt = new AtomicLongArray(NODES);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final CompletableFuture<Void> sessionLost = new CompletableFuture<>();

    ScaleBenchmark(Build build, Path certs, Path scratch) {
        this.build = build;
        this.certs = certs;
        this.scratch = scratch;
    }

    Table measure() throws Exception {
        int port = ServerProcess.freePort();
        List<String> options = new ArrayList<>(Nodes.UNLIMITED_RATES);
        options.addAll(List.of(
                "--port=" + port,
                "--heartbeat-interval=" + HEARTBEAT_INTERVAL.toSeconds() + "s",
                "--node-timeout=" + NODE_TIMEOUT.toSeconds() + "s"));
        try (Closer closer = Closer.create()) {
            ServerProcess first = closer.register(ServerProcess.gateway(build, certs, scratch, options));
            Nodes nodes = closer.register(new Nodes(certs, port, NODES));
            closer.register(timer::shutdownNow);
            startNodes(nodes);
            long registered = revision(nodes);
            measureSteadyState(first);
            long revision = revision(nodes);
            table.row("changes to the registry, such as suspected nodes", revision - registered);

            long killedAt = System.nanoTime();
            first.kill();
            long exitedAt = System.nanoTime();
            ServerProcess second = closer.register(ServerProcess.gateway(build, certs, scratch, options));
            table.row("after kill -9: time until ready, s", secondsSince(killedAt));
            awaitAcknowledgments(exitedAt);
            table.row("after kill -9: time until all nodes are back, s", secondsSince(killedAt));
            table.row("after kill -9: CPU time until then, s", second.cpuMicros() / 1e6);
            table.row("after kill -9: resident memory, MiB", second.residentMebibytes());
            table.row("after kill -9: changes to the registry, such as suspected nodes", revision(nodes) - revision);
            // An expired session stays expired, so one more heartbeat proves that no node has expired since it
            // returned.
            awaitAcknowledgments(System.nanoTime());
        }
        return table;
    }

    /** Registers the nodes. Each node starts its heartbeats right away, because registering all takes long. */
    private void startNodes(Nodes nodes) throws IOException, InterruptedException {
        Fleet fleet = Fleet.ofGateway(nodes);
        nodes.register((channel, id) -> {
            ListenableFuture<?> registered = nodes.register(id);
            registered.addListener(() -> sendHeartbeat(fleet, id - 1, fleet.openStream(id - 1)), timer);
            return registered;
        });
    }

    /** Sends one heartbeat, and schedules the next. After a disconnect, gRPC reconnects with its default backoff. */
    private void sendHeartbeat(Fleet fleet, int node, HeartbeatStream current) {
        HeartbeatStream stream = current.whenClosed().isDone() ? fleet.openStream(node) : current;
        stream.send().whenComplete((acknowledged, failure) -> {
            if (failure == null) {
                acknowledgedAt.set(node, System.nanoTime());
            } else if (failure instanceof IOException notAcknowledged) {
                sessionLost.completeExceptionally(notAcknowledged);
            }
            timer.schedule(
                    () -> sendHeartbeat(fleet, node, stream), HEARTBEAT_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        });
    }

    private void measureSteadyState(ServerProcess gateway) throws IOException, InterruptedException {
        long start = System.nanoTime();
        long cpu = gateway.cpuMicros();
        run(RUN_TIME);
        table.row("CPU use, % of one core", (gateway.cpuMicros() - cpu) / 1e4 / secondsSince(start));
        table.row("resident memory, MiB", gateway.residentMebibytes());
        table.row("live heap, MiB", gateway.liveHeapBytes() >> 20);
        awaitAcknowledgments(
                start + RUN_TIME.minus(HEARTBEAT_INTERVAL.multipliedBy(2)).toNanos());
    }

    /** Waits until every node has received an acknowledgment after the given time. */
    private void awaitAcknowledgments(long since) throws IOException, InterruptedException {
        while (IntStream.range(0, NODES).anyMatch(node -> acknowledgedAt.get(node) - since < 0)) {
            if (secondsSince(since) > MAX_RECOVERY_TIME.toSeconds()) {
                throw new IOException("some nodes receive no acknowledgments");
            }
            run(Duration.ofMillis(100));
        }
    }

    /** Lets the nodes run, and fails if one has lost its session. */
    private void run(Duration time) throws IOException, InterruptedException {
        TimeUnit.NANOSECONDS.sleep(time.toNanos());
        if (sessionLost.isDone()) {
            Nodes.await(sessionLost);
        }
    }

    private static long revision(Nodes nodes) {
        return GatewayServiceGrpc.newBlockingStub(nodes.channels().get(0))
                .getLeader(GetLeaderRequest.getDefaultInstance())
                .getRevision();
    }

    private static double secondsSince(long nanoTime) {
        return (System.nanoTime() - nanoTime) / 1e9;
    }
}
