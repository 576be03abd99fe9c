package io.rollcall.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.rollcall.devcerts.Member;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.watch.Follower;
import io.rollcall.server.watch.Replay;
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

/**
 * One tenant asks for all that it can get; another one's nodes beat, and must not notice: no lease is lost, nobody is
 * suspected. The long test uses real time, and prints how much slower the heartbeats are answered.
 */
@Timeout(300)
class FloodIT {
    private static final int CONNECTIONS = 64;
    private static final int CALLS_AT_ONCE = 8;
    private static final Duration FLOOD = Duration.ofSeconds(10);

    @TempDir
    private Path dir;

    private static MemberChannel member(RunningGateway gateway, String namespace, int node) throws Exception {
        Member member = gateway.certs().namespace(namespace).node(node);
        return new MemberChannel(gateway, member.credential(), member.token());
    }

    private static RegisterNodeRequest registration(int node, long incarnation) {
        return RegisterNodeRequest.newBuilder()
                .setNodeId(node)
                .setIpAddress("10.0.0.1")
                .setPort(5000)
                .setIncarnation(incarnation)
                .build();
    }

    /** What the flood was told: how many were answered, how many refused, and in which words. */
    private static final class Flood {
        private final AtomicBoolean isOver = new AtomicBoolean();
        /** Each is used once: a session that comes again after another one is refused. */
        private final AtomicLong incarnations = new AtomicLong();

        private final AtomicLong answered = new AtomicLong();
        private final AtomicLong refused = new AtomicLong();
        private final ConcurrentHashMap<String, Integer> reasons = new ConcurrentHashMap<>();

        void begin(MemberChannel channel, int node) {
            GatewayServiceFutureStub stub = GatewayServiceGrpc.newFutureStub(channel.channel());
            for (int call = 0; call < CALLS_AT_ONCE; call++) {
                next(stub, node, call);
            }
        }

        private void next(GatewayServiceFutureStub stub, int node, long turn) {
            if (isOver.get()) {
                return;
            }
            ListenableFuture<?> call = turn % 2 == 0
                    ? stub.getNodes(GetNodesRequest.getDefaultInstance())
                    : stub.registerNode(registration(node, incarnations.incrementAndGet()));
            FutureCallback<Object> whenDone = new FutureCallback<>() {
                @Override
                public void onSuccess(Object reply) {
                    answered.incrementAndGet();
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

    /** A node that beats on a thread of its own, as real ones do: it waits neither for other nodes nor for the test. */
    private static final class Bystander implements AutoCloseable {
        private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
        private final BlockingQueue<Long> micros = new LinkedBlockingQueue<>();
        private final MemberChannel channel;
        private final Future<?> beating;

        Bystander(MemberChannel channel, int node) {
            this.channel = channel;
            GatewayServiceBlockingStub stub = GatewayServiceGrpc.newBlockingStub(channel.channel());
            assertThat(stub.registerNode(registration(node, node)).getStatus()).isEqualTo("registered");
            beating = thread.scheduleWithFixedDelay(() -> beat(stub, node), 0, 50, TimeUnit.MILLISECONDS);
        }

        private void beat(GatewayServiceBlockingStub stub, int node) {
            HeartbeatRequest request = HeartbeatRequest.newBuilder()
                    .setNodeId(node)
                    .setIncarnation(node)
                    .build();
            long began = System.nanoTime();
            assertThat(stub.heartbeat(request).getStatus()).isEqualTo("acknowledged");
            micros.add((System.nanoTime() - began) / 1_000);
        }

        /** Moves the times of its heartbeats so far to {@code times}, or throws why one was not acknowledged. */
        void drainTo(List<Long> times) throws ExecutionException, InterruptedException {
            if (beating.isDone()) {
                beating.get();
            }
            micros.drainTo(times);
        }

        @Override
        public void close() throws InterruptedException {
            thread.shutdownNow();
            channel.close();
        }
    }

    /** The clock moves only after alpha has been served during the flood, so the machine's speed does not matter. */
    @Test
    void i4_aFloodingTenant_isHeldToItsRate_andAnotherIsServed() throws Exception {
        int seconds = 10;
        try (InProcessGateway gateway = GatewayBuilder.in(dir)
                        .options("--heartbeat-interval", "1s", "--node-timeout", "4s")
                        .options("--quota-changes", "5", "--quota-reads", "20")
                        .start();
                MemberChannel node = member(gateway, "alpha", 1);
                MemberChannel attacker = member(gateway, "beta", 1);
                MemberChannel accomplice = member(gateway, "beta", 2)) {
            gateway.clock().freeze();
            ConsoleProbes probes = new ConsoleProbes(gateway);
            long registered = NodeCalls.register(node, 1, 1).getRevision();
            Replay alpha = new Replay();
            Follower watcher = new Follower(node.channel(), alpha, Integer.MAX_VALUE);
            Flood flood = new Flood();
            try {
                flood.begin(attacker, 1);
                flood.begin(accomplice, 2);
                for (int second = 0; second < seconds; second++) {
                    long refused = flood.refused.get();
                    await("more refusals").until(() -> flood.refused.get() > refused);
                    HeartbeatResponse reply = NodeCalls.beat(node, 1, 1);
                    assertThat(reply.getStatus()).isEqualTo("acknowledged");
                    assertThat(reply.getRevision())
                            .as("the node was not suspected")
                            .isEqualTo(registered);
                    assertThat(NodeCalls.listed(node)).containsExactly(1);
                    assertThat(probes.ready()).isEqualTo("200 ok");
                    gateway.elapse(Duration.ofSeconds(1));
                }
                long changed = NodeCalls.register(node, 1, 2).getRevision();
                await("the change to reach alpha's watcher").until(() -> alpha.revision() == changed);
                await("beta to receive its burst").until(() -> flood.answered.get() >= 100);
            } finally {
                flood.isOver.set(true);
            }
            watcher.cut();
            assertThat(flood.reasons.keySet()).containsExactly("RATE_EXCEEDED, with a delay");
            assertThat(flood.answered.get())
                    .as("its rate, and a burst of five seconds")
                    .isLessThanOrEqualTo((5L + 20) * (seconds + 5));
            long refused = flood.refused.get();
            await().untilAsserted(() -> {
                gateway.clock().jump(Duration.ofSeconds(1)); // The audit log writes its sums periodically.
                assertAddedUp(new AuditLines(gateway.dataDir()), refused);
            });
        }
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void oneTenantsFlood_costsAnotherNoLease() throws Exception {
        try (GatewayProcess gateway = GatewayBuilder.in(dir)
                        .nodes(List.of(NodeRange.parse("alpha:1-4"), NodeRange.parse("beta:1-" + CONNECTIONS)))
                        .options("--heartbeat-interval", "400ms", "--node-timeout", "4s", "--suspect-after", "3s")
                        .options("--quota-changes", "50", "--quota-reads", "200")
                        .startProcess();
                MemberChannel watching = member(gateway, "alpha", 4)) {
            List<Bystander> nodes = new ArrayList<>();
            List<MemberChannel> attackers = new ArrayList<>();
            try {
                for (int node = 1; node <= CONNECTIONS; node++) {
                    attackers.add(member(gateway, "beta", node).connected());
                }
                for (int node = 1; node <= 3; node++) {
                    nodes.add(new Bystander(member(gateway, "alpha", node), node));
                }
                Replay alpha = new Replay();
                Follower watcher = new Follower(watching.channel(), alpha, Integer.MAX_VALUE);
                heartbeats(nodes, Duration.ofSeconds(1)); // to warm up
                List<Long> quiet = heartbeats(nodes, Duration.ofSeconds(3));
                long before = alpha.revision();
                Flood flood = new Flood();
                for (int node = 1; node <= CONNECTIONS; node++) {
                    flood.begin(attackers.get(node - 1), node);
                }
                List<Long> flooded = heartbeats(nodes, FLOOD);
                flood.isOver.set(true);
                watcher.cut();
                System.out.printf(
                        "flood: %d calls answered, %d refused %s; another tenant's heartbeat p50 %d -> %d us, slowest %d -> %d us%n",
                        flood.answered.get(),
                        flood.refused.get(),
                        flood.reasons,
                        at(quiet, 50),
                        at(flooded, 50),
                        at(quiet, 100),
                        at(flooded, 100));
                assertThat(alpha.revision())
                        .as("nobody of alpha was suspected or lost")
                        .isEqualTo(before);
                assertThat(flood.reasons.keySet()).containsExactly("RATE_EXCEEDED, with a delay");
                long most = (50 + 200) * (FLOOD.toSeconds() + 5 + 5);
                assertThat(flood.answered.get()).as("its rate, and a burst").isBetween(500L, most);
                long refused = flood.refused.get();
                await().untilAsserted(() -> assertAddedUp(new AuditLines(gateway.dataDir()), refused));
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

    /** The flood's refusals are on record: a few a second in lines of their own, the others in sums. */
    private static void assertAddedUp(AuditLines audit, long refused) {
        List<JsonNode> lines = audit.of("refusal", line -> isByRate(line) && isBetas(line));
        List<JsonNode> sums = audit.of("summed-up", line -> isByRate(line) && isBetas(line));
        long more = sums.stream().mapToLong(sum -> sum.get("more").asLong()).sum();
        assertThat(lines.size() + more).isGreaterThanOrEqualTo(refused);
        assertThat(lines).hasSizeBetween(1, 10 * (int) FLOOD.toSeconds() + 50);
        assertThat(audit.of("lost")).isEmpty();
    }

    private static boolean isByRate(JsonNode line) {
        return line.path("reason").asText().equals("RATE_EXCEEDED");
    }

    private static boolean isBetas(JsonNode line) {
        return line.path("namespace").asText().equals("beta");
    }

    private static long at(List<Long> sorted, int percent) {
        return sorted.get((sorted.size() - 1) * percent / 100);
    }

    /** Waits for so long, and returns what each heartbeat since the last call took, in microseconds, sorted. */
    private static List<Long> heartbeats(List<Bystander> nodes, Duration time)
            throws ExecutionException, InterruptedException {
        Thread.sleep(time.toMillis());
        List<Long> micros = new ArrayList<>();
        for (Bystander node : nodes) {
            node.drainTo(micros);
        }
        Collections.sort(micros);
        return micros;
    }
}
