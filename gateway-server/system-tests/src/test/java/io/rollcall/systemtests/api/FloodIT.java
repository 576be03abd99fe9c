package io.rollcall.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.api.watch.TestWatchClient;
import io.rollcall.server.registry.watch.Replay;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleProbes;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceFutureStub;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.RegisterNodeRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Verifies that a flood of requests from one tenant does not cause another tenant's nodes to be suspected or to expire.
 * The test tagged {@code long} uses real time, and prints how much the flood increases heartbeat latency.
 */
@Timeout(300)
@Tag("e2e")
class FloodIT {
    private static final int CONNECTIONS = 64;
    private static final int CONCURRENT_CALLS = 8;
    private static final Duration FLOOD = Duration.ofSeconds(10);

    @TempDir
    private Path dir;

    private static MemberChannel connect(RunningGateway gateway, String namespace, int node) throws Exception {
        DevCredentials credentials = gateway.certs().namespace(namespace).node(node);
        return new MemberChannel(gateway, credentials.credential(), credentials.token());
    }

    private static RegisterNodeRequest registration(int node, long incarnation) {
        return RegisterNodeRequest.newBuilder()
                .setNodeId(node)
                .setIpAddress("10.0.0.1")
                .setPort(5000)
                .setIncarnation(incarnation)
                .build();
    }

    /** Sends requests as fast as possible, and counts the successes, the refusals and their reasons. */
    private static final class Flood {
        private final AtomicBoolean isStopped = new AtomicBoolean();
        /**
         * Generates incarnations (numbers that identify one run of a node). Each registration needs a new incarnation,
         * because the gateway refuses an old incarnation once a newer one has replaced it.
         */
        private final AtomicLong incarnations = new AtomicLong();

        private final AtomicLong succeeded = new AtomicLong();
        private final AtomicLong refused = new AtomicLong();
        private final ConcurrentHashMap<String, Integer> reasons = new ConcurrentHashMap<>();

        void start(MemberChannel channel, int node) {
            GatewayServiceFutureStub stub = GatewayServiceGrpc.newFutureStub(channel.channel());
            for (int call = 0; call < CONCURRENT_CALLS; call++) {
                next(stub, node, call);
            }
        }

        private void next(GatewayServiceFutureStub stub, int node, long turn) {
            if (isStopped.get()) {
                return;
            }
            ListenableFuture<?> call = turn % 2 == 0
                    ? stub.getNodes(GetNodesRequest.getDefaultInstance())
                    : stub.registerNode(registration(node, incarnations.incrementAndGet()));
            FutureCallback<Object> whenDone = new FutureCallback<>() {
                @Override
                public void onSuccess(Object reply) {
                    succeeded.incrementAndGet();
                    next(stub, node, turn + 1);
                }

                @Override
                public void onFailure(Throwable e) {
                    refused.incrementAndGet();
                    reasons.merge(reasonOf(e), 1, Integer::sum);
                    next(stub, node, turn + 1);
                }
            };
            Futures.addCallback(call, whenDone, MoreExecutors.directExecutor());
        }

        private static String reasonOf(Throwable e) {
            if (!(e instanceof StatusRuntimeException)) {
                return e.toString();
            }
            com.google.rpc.Status status = StatusProto.fromThrowable(e);
            try {
                boolean hasDelay = status.getDetailsList().stream().anyMatch(any -> any.is(RetryInfo.class));
                return status.getDetails(0).unpack(ErrorInfo.class).getReason() + (hasDelay ? ", with a delay" : "");
            } catch (Exception unexpected) {
                return e.toString();
            }
        }
    }

    /**
     * A node of the well-behaved tenant, which must not be affected by the flood. Like a real node, it sends heartbeats
     * on its own thread, so that neither the test nor other nodes can delay the heartbeats.
     */
    private static final class Bystander implements AutoCloseable {
        private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
        private final BlockingQueue<Long> latencyMicros = new LinkedBlockingQueue<>();
        private final MemberChannel channel;
        private final Future<?> heartbeatTask;

        Bystander(MemberChannel channel, int node) {
            this.channel = channel;
            GatewayServiceBlockingStub stub = GatewayServiceGrpc.newBlockingStub(channel.channel());
            assertThat(stub.registerNode(registration(node, node)).getStatus()).isEqualTo("registered");
            heartbeatTask =
                    thread.scheduleWithFixedDelay(() -> sendHeartbeat(stub, node), 0, 50, TimeUnit.MILLISECONDS);
        }

        private void sendHeartbeat(GatewayServiceBlockingStub stub, int node) {
            HeartbeatRequest request = HeartbeatRequest.newBuilder()
                    .setNodeId(node)
                    .setIncarnation(node)
                    .build();
            long startNanos = System.nanoTime();
            assertThat(stub.heartbeat(request).getStatus()).isEqualTo("acknowledged");
            latencyMicros.add((System.nanoTime() - startNanos) / 1_000);
        }

        /**
         * Moves the heartbeat latencies recorded so far into the {@code times} list. Throws if any heartbeat was not
         * acknowledged.
         */
        void drainTo(List<Long> times) throws ExecutionException, InterruptedException {
            if (heartbeatTask.isDone()) {
                heartbeatTask.get();
            }
            latencyMicros.drainTo(times);
        }

        @Override
        public void close() throws InterruptedException {
            thread.shutdownNow();
            channel.close();
        }
    }

    /**
     * The gateway's clock is frozen, and the test advances the clock only after the calls of the well-behaved tenant
     * ("alpha") have succeeded. The result therefore does not depend on the machine's speed.
     */
    @Test
    void i4_aFloodingTenant_isRateLimited_andAnotherIsServed() throws Exception {
        int seconds = 10;
        try (InProcessGateway gateway = GatewayBuilder.in(dir)
                        .options("--heartbeat-interval", "1s", "--node-timeout", "4s")
                        .options("--quota-write-rate", "5", "--quota-read-rate", "20")
                        .start();
                MemberChannel node = connect(gateway, "alpha", 1);
                MemberChannel attacker = connect(gateway, "beta", 1);
                MemberChannel accomplice = connect(gateway, "beta", 2)) {
            gateway.clock().freeze();
            ConsoleProbes probes = new ConsoleProbes(gateway);
            long registered = NodeCalls.register(node, 1, 1).getRevision();
            Replay alpha = new Replay();
            TestWatchClient watcher = new TestWatchClient(node.channel(), alpha, Integer.MAX_VALUE);
            Flood flood = new Flood();
            try {
                flood.start(attacker, 1);
                flood.start(accomplice, 2);
                for (int second = 0; second < seconds; second++) {
                    long refused = flood.refused.get();
                    await("more refusals").until(() -> flood.refused.get() > refused);
                    HeartbeatResponse reply = NodeCalls.heartbeat(node, 1, 1);
                    assertThat(reply.getStatus()).isEqualTo("acknowledged");
                    assertThat(reply.getRevision())
                            .as("the node was not suspected")
                            .isEqualTo(registered);
                    assertThat(NodeCalls.listed(node)).containsExactly(1);
                    assertThat(probes.ready()).isEqualTo("200 ok");
                    gateway.elapse(Duration.ofSeconds(1));
                    // If the clock advanced during one of the flood's commits, that commit appears to be stalled.
                    await("the current commit to end").until(probes::ready, "200 ok"::equals);
                }
                long changed = NodeCalls.register(node, 1, 2).getRevision();
                await("the change to reach alpha's watcher").until(() -> alpha.revision() == changed);
                await("beta's initial burst of calls to succeed").until(() -> flood.succeeded.get() >= 100);
            } finally {
                flood.isStopped.set(true);
            }
            watcher.cancel();
            assertThat(flood.reasons.keySet()).containsExactly("RATE_EXCEEDED, with a delay");
            assertThat(flood.succeeded.get())
                    .as("successful calls, limited to the quota plus a five-second burst")
                    .isLessThanOrEqualTo((5L + 20) * (seconds + 5));
            long refused = flood.refused.get();
            await().untilAsserted(() -> {
                gateway.clock().jump(Duration.ofSeconds(1)); // Trigger the periodic audit summary of refusals.
                assertRefusalsAudited(new AuditLines(gateway.dataDir()), refused);
            });
        }
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void aFloodFromOneTenant_doesNotExpireTheLeasesOfAnother() throws Exception {
        try (GatewayProcess gateway = GatewayBuilder.in(dir)
                        .nodes(List.of(NodeRange.parse("alpha:1-4"), NodeRange.parse("beta:1-" + CONNECTIONS)))
                        .options("--heartbeat-interval", "400ms", "--node-timeout", "4s", "--suspect-after", "3s")
                        .options("--quota-write-rate", "50", "--quota-read-rate", "200")
                        .startProcess();
                MemberChannel watching = connect(gateway, "alpha", 4)) {
            List<Bystander> nodes = new ArrayList<>();
            List<MemberChannel> attackers = new ArrayList<>();
            try {
                // These channels connect with their first call, so the flood begins with a burst of handshakes.
                for (int node = 1; node <= CONNECTIONS; node++) {
                    attackers.add(connect(gateway, "beta", node));
                }
                for (int node = 1; node <= 3; node++) {
                    nodes.add(new Bystander(connect(gateway, "alpha", node), node));
                }
                Replay alpha = new Replay();
                TestWatchClient watcher = new TestWatchClient(watching.channel(), alpha, Integer.MAX_VALUE);
                measureLatencies(nodes, Duration.ofSeconds(1)); // Warm up.
                List<Long> quiet = measureLatencies(nodes, Duration.ofSeconds(3));
                long before = alpha.revision();
                Flood flood = new Flood();
                for (int node = 1; node <= CONNECTIONS; node++) {
                    flood.start(attackers.get(node - 1), node);
                }
                List<Long> flooded = measureLatencies(nodes, FLOOD);
                flood.isStopped.set(true);
                watcher.cancel();
                System.out.printf(
                        "flood: %d calls succeeded, %d refused %s; another tenant's heartbeat p50 %d -> %d us, slowest %d -> %d us%n",
                        flood.succeeded.get(),
                        flood.refused.get(),
                        flood.reasons,
                        percentile(quiet, 50),
                        percentile(flooded, 50),
                        percentile(quiet, 100),
                        percentile(flooded, 100));
                assertThat(alpha.revision())
                        .as("no node of alpha was suspected or expired")
                        .isEqualTo(before);
                assertThat(flood.reasons.keySet()).containsExactly("RATE_EXCEEDED, with a delay");
                long maxCalls = (50 + 200) * (FLOOD.toSeconds() + 5 + 5);
                assertThat(flood.succeeded.get())
                        .as("successful calls, limited to the quota plus a burst")
                        .isBetween(500L, maxCalls);
                long refused = flood.refused.get();
                await().untilAsserted(() -> assertRefusalsAudited(new AuditLines(gateway.dataDir()), refused));
            } finally {
                for (Bystander node : nodes) {
                    node.close();
                }
                for (MemberChannel channel : attackers) {
                    channel.close();
                }
            }
        }
    }

    /**
     * Asserts that the audit log accounts for every refused call. The gateway logs a few refusals per second
     * individually, and reports the rest as counts in summary records.
     */
    private static void assertRefusalsAudited(AuditLines audit, long refused) {
        List<JsonNode> lines = audit.of("refusal", line -> isRateRefusal(line) && isFromBeta(line));
        List<JsonNode> summaries = audit.of("summary", line -> isRateRefusal(line) && isFromBeta(line));
        long summarized = summaries.stream()
                .mapToLong(summary -> summary.get("count").asLong())
                .sum();
        assertThat(lines.size() + summarized).isGreaterThanOrEqualTo(refused);
        assertThat(lines).hasSizeBetween(1, 10 * (int) FLOOD.toSeconds() + 50);
        assertThat(audit.of("dropped")).isEmpty();
    }

    private static boolean isRateRefusal(JsonNode line) {
        return line.path("reason").asString().equals("RATE_EXCEEDED");
    }

    private static boolean isFromBeta(JsonNode line) {
        return line.path("namespace").asString().equals("beta");
    }

    private static long percentile(List<Long> sorted, int percent) {
        return sorted.get((sorted.size() - 1) * percent / 100);
    }

    /**
     * Sleeps for the given time, and then returns the heartbeat latencies recorded since the previous call to this
     * method. The latencies are in microseconds and sorted.
     */
    private static List<Long> measureLatencies(List<Bystander> nodes, Duration time)
            throws ExecutionException, InterruptedException {
        Thread.sleep(time);
        List<Long> latencyMicros = new ArrayList<>();
        for (Bystander node : nodes) {
            node.drainTo(latencyMicros);
        }
        Collections.sort(latencyMicros);
        return latencyMicros;
    }
}
