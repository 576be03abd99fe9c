package io.rollcall.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.NodeStatus;
import io.rollcall.client.Registration;
import io.rollcall.client.SessionListener;
import io.rollcall.client.legacy.DiscoverySession;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.DiscoveryNode;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.WallClock;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetLeaderResponse;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetNodesResponse;
import io.rollcall.v1.HealthCheckRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests node leases over real sockets.
 *
 * <p>The default tests freeze the gateway's clock and advance it manually, so they can check exact times. The tests
 * tagged {@code long} use real time, and cover a paused gateway, a wall clock that jumps, a killed node and a node that
 * stops sending heartbeats. Only the real-time tests also run on etcd, because advancing the clock would expire the
 * gateway's own etcd lease.
 */
class LeasesIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration SUSPECT_AFTER = Duration.ofMillis(750);
    private static final Duration SWEEP = Duration.ofMillis(100);
    private static final Duration TICK = Duration.ofMillis(1);
    private static final String[] SHORT_TIMES = {"--node-timeout", "2s", "--heartbeat-interval", "300ms"};

    /** With these options, a node is suspected as soon as its stream breaks, and for no other reason. */
    private static final String[] ONLY_STREAMS_COUNT = {
        "--heartbeat-interval=2s", "--node-timeout=1d", "--suspect-after=1d", "--stream-grace=0s"
    };

    private static InProcessGateway startFrozen(Path dir, String... options) throws IOException {
        InProcessGateway gateway = InProcessGateway.start(dir, options);
        gateway.clock().freeze();
        return gateway;
    }

    @Test
    void t1_t2_aSilentNode_isSuspected_thenExpiresOnTimeAndPermanently(@TempDir Path dir) throws Exception {
        try (InProcessGateway gateway = startFrozen(dir, SHORT_TIMES);
                MemberChannel node = NodeCalls.node(gateway, 1)) {
            register(node, 1);
            gateway.elapse(SUSPECT_AFTER.minus(TICK));
            assertThat(status(node, 1)).isEqualTo("active");
            gateway.elapse(TICK.multipliedBy(2));
            assertThat(status(node, 1)).isEqualTo("suspected");

            assertThat(heartbeat(node, 1).getStatus()).isEqualTo("acknowledged");
            gateway.elapse(TICK);
            assertThat(status(node, 1)).isEqualTo("active");

            gateway.elapse(TIMEOUT.minus(TICK.multipliedBy(2)));
            assertThat(status(node, 1)).as("just before the timeout").isEqualTo("suspected");
            gateway.clock().jump(TICK.multipliedBy(2));
            await("the periodic sweep to expire the node")
                    .until(() -> status(node, 1).equals("failed"));

            assertThat(heartbeat(node, 1).getStatus()).isEqualTo("not_found");
            assertThatThrownBy(() -> register(node, 1))
                    .hasMessageContaining("(expired)")
                    .extracting(LongLivedClient::reason)
                    .isEqualTo("FAILED_PRECONDITION SESSION_ENDED");
            assertThat(status(node, 1)).isEqualTo("failed");
        }
    }

    @Test
    void t1_aBrokenStream_makesItsNodeSuspected_afterTheGracePeriod(@TempDir Path dir) throws Exception {
        Duration grace = Duration.ofSeconds(2);
        try (InProcessGateway gateway =
                        startFrozen(dir, "--node-timeout", "1d", "--suspect-after", "1d", "--stream-grace", "2s");
                MemberChannel observer = NodeCalls.node(gateway, 2)) {
            try (MemberChannel node = NodeCalls.node(gateway, 1)) {
                register(node, 1);
                assertThat(new HeartbeatStream(node, 1, 1).reply().get().getStatus())
                        .isEqualTo("acknowledged");
            }
            gateway.elapse(grace.minus(TICK));
            assertThat(status(observer, 1)).isEqualTo("active");

            // A node is marked as suspected once a grace period has passed after its heartbeat stream breaks. That
            // period begins only when the gateway notices the break, so keep advancing the clock until the node is
            // suspected.
            await("the node to be suspected").until(() -> {
                gateway.elapse(grace);
                return status(observer, 1).equals("suspected");
            });
        }
    }

    @Test
    void t3_stepsOfTheWallClock_changeNoLeaseTermOrRevision(@TempDir Path dir) throws Exception {
        try (InProcessGateway gateway = startFrozen(dir, SHORT_TIMES);
                MemberChannel node = withBackdatedToken(gateway, gateway.certs().namespace("alpha"), 1)) {
            register(node, 1);
            NodeCalls.reportLeader(node, 1, 1, 7);
            HeartbeatLoop heartbeats = new HeartbeatLoop(node);
            long revision = heartbeats.once().getRevision();
            for (int hours : new int[] {1, -1, -1, 1}) {
                Duration before = wallClockOffset(node);
                gateway.clock().stepWallClock(Duration.ofHours(hours));
                assertThat(wallClockOffset(node).minus(before))
                        .isCloseTo(Duration.ofHours(hours), Duration.ofMinutes(5));
                gateway.elapse(SUSPECT_AFTER.minus(TICK));
                assertThat(heartbeats.once().getRevision()).isEqualTo(revision);
                assertThat(leader(node).getTerm()).isEqualTo(7);
                assertThat(leader(node).getLeader().getNodeId()).isEqualTo(1);
            }

            gateway.clock().stepWallClock(Duration.ofHours(-1));
            gateway.elapse(TIMEOUT.minus(TICK));
            assertThat(status(node, 1)).isEqualTo("suspected");
            gateway.elapse(TICK.multipliedBy(2));
            assertThat(status(node, 1)).isEqualTo("failed");
        }
    }

    @Test
    @Tag("e2e")
    void t4_timeInWhichAnEventLoopIsOverloaded_doesNotCountAgainstLeases(@TempDir Path dir) throws Exception {
        Duration sweep = Duration.ofMillis(20);
        try (InProcessGateway gateway = startFrozen(dir, "--node-timeout", "400ms", "--heartbeat-interval", "100ms");
                MemberChannel node = NodeCalls.node(gateway, 1)) {
            register(node, 1);
            long revision = heartbeat(node, 1).getRevision();
            CompletableFuture<Boolean> overloadEnds = new CompletableFuture<>();
            CompletableFuture<?> isBlocked = gateway.clock().blockEventLoops(overloadEnds);
            CompletableFuture<HeartbeatResponse> delayed = CompletableFuture.supplyAsync(() -> heartbeat(node, 1));
            try {
                isBlocked.join();
                // Move the clock in small steps, and leave time for a periodic sweep after each. A large step would
                // count as a pause even if the sweeper ignored the event loops.
                AtomicInteger steps = new AtomicInteger();
                await().pollInterval(sweep.multipliedBy(2)).until(() -> {
                    gateway.clock().jump(sweep);
                    return steps.incrementAndGet() == 30;
                });
            } finally {
                overloadEnds.complete(true);
            }

            assertThat(delayed.join().getStatus()).isEqualTo("acknowledged");
            assertThat(heartbeat(node, 1).getRevision())
                    .as("the node was not suspected")
                    .isEqualTo(revision);
            gateway.elapse(Duration.ofMillis(500));
            assertThat(status(node, 1)).isEqualTo("failed");
        }
    }

    @Test
    void t4_aPauseOfTheGateway_doesNotCountAgainstLeases(@TempDir Path dir) throws Exception {
        Duration half = TIMEOUT.dividedBy(2);
        try (InProcessGateway gateway = startFrozen(dir, SHORT_TIMES);
                MemberChannel returning = NodeCalls.node(gateway, 1);
                MemberChannel silent = NodeCalls.node(gateway, 2)) {
            register(returning, 1);
            register(silent, 2);
            gateway.elapse(half);

            // Simulate a pause that is too short to break a connection. A pause does not count against leases. However,
            // the gateway treats the pause as starting only when its next periodic lease check was due. The leases are
            // therefore still charged for one check interval (SWEEP).
            gateway.clock().jump(Duration.ofMillis(900));
            gateway.elapse(half.minus(SWEEP).minus(TICK));
            assertThat(status(silent, 2)).isEqualTo("suspected");
            assertThat(heartbeat(returning, 1).getStatus()).isEqualTo("acknowledged");

            gateway.elapse(TICK.multipliedBy(2));
            assertThat(status(returning, 1)).isEqualTo("active");
            assertThat(status(silent, 2))
                    .as("the time before the pause counts against the lease")
                    .isEqualTo("failed");
        }
    }

    @Test
    void t4_aLongPause_isLoggedOnce_andStartsTheTimeoutAgain(@TempDir Path dir) throws Exception {
        try (InProcessGateway gateway = startFrozen(dir, SHORT_TIMES);
                MemberChannel silent = NodeCalls.node(gateway, 1)) {
            register(silent, 1);
            gateway.elapse(SUSPECT_AFTER.minus(TICK));

            gateway.clock().jump(Duration.ofMinutes(2));
            gateway.elapse(SUSPECT_AFTER.minus(TICK));
            assertThat(status(silent, 1)).isEqualTo("active");
            gateway.elapse(TIMEOUT.minus(SUSPECT_AFTER));
            assertThat(status(silent, 1)).isEqualTo("suspected");
            gateway.elapse(TICK.multipliedBy(2));
            assertThat(status(silent, 1)).isEqualTo("failed");

            assertThat(gateway.log())
                    .filteredOn(line -> line.contains("was paused"))
                    .singleElement()
                    .asString()
                    .contains(" WARN ", "for 2 min;");
        }
    }

    @Test
    @Tag("e2e")
    void t4_clientsThatBackOffDuringAPause_areNotSuspected(@TempDir Path dir) throws Exception {
        try (GatewayProcess gateway = GatewayProcess.start(dir, ONLY_STREAMS_COUNT);
                Sessions sessions = new Sessions(gateway, 3);
                MemberChannel late = NodeCalls.node(gateway, 4)) {
            // The real clients may happen to reconnect at once, so node 4 stands for one in its longest backoff.
            register(late, 4);
            HeartbeatStream stream = new HeartbeatStream(late, 4, 4);
            assertThat(stream.reply().get().getStatus()).isEqualTo("acknowledged");
            sessions.awaitHeartbeats();
            long revision = sessions.revision();

            pause(gateway, Duration.ofSeconds(10), stream::complete);

            // The first heartbeat may be one that was sent during the pause.
            sessions.awaitHeartbeats();
            sessions.awaitHeartbeats();
            assertThat(sessions.revision()).as("no node was suspected").isEqualTo(revision);
            await("the warning").until(() -> gateway.log().stream().anyMatch(line -> line.contains("was paused")));
        }
    }

    @Test
    @Tag("e2e")
    void t4_aStreamThatBreaksAtAPausedStandby_isNotReportedToTheOwner(@TempDir Path dir) throws Exception {
        // The standby keeps its etcd lease, because the loss of a gateway would protect the nodes by itself.
        String longLease = "--cluster-lease-ttl=1m";
        try (InProcessGateway owner = GatewayBuilder.in(dir.resolve("a"))
                        .onEtcd()
                        .options(ONLY_STREAMS_COUNT)
                        .options(longLease)
                        .start();
                MemberChannel control = NodeCalls.node(owner, 2);
                GatewayProcess standby = GatewayBuilder.in(dir.resolve("b"))
                        .onEtcd()
                        .certs(owner.certs())
                        .options(ONLY_STREAMS_COUNT)
                        .options(longLease)
                        .startProcess();
                MemberChannel node = NodeCalls.node(standby, 1);
                MemberChannel other = NodeCalls.node(standby, 3)) {
            register(node, 1);
            register(control, 2);
            register(other, 3);
            HeartbeatStream stream = new HeartbeatStream(node, 1, 1);
            assertThat(stream.reply().get().getStatus()).isEqualTo("acknowledged");

            pause(standby, Duration.ofSeconds(3), stream::complete);

            // The standby would send its report with its next batch of heartbeats.
            stream.end().get();
            assertThat(heartbeat(other, 3).getStatus()).isEqualTo("acknowledged");
            await("a stream that breaks at the owner to make its node suspected")
                    .until(() -> {
                        if (status(control, 2).equals("suspected")) {
                            return true;
                        }
                        HeartbeatStream broken = new HeartbeatStream(control, 2, 2);
                        assertThat(broken.reply().get().getStatus()).isEqualTo("acknowledged");
                        broken.complete();
                        broken.end().get();
                        owner.elapse(TICK);
                        return status(control, 2).equals("suspected");
                    });
            assertThat(status(control, 1)).isEqualTo("active");
        }
    }

    private static void pause(GatewayProcess gateway, Duration time, Runnable meanwhile) throws Exception {
        gateway.process().pause();
        try {
            long stopped = System.nanoTime();
            meanwhile.run();
            await("the end of the pause").until(() -> System.nanoTime() - stopped > time.toNanos());
        } finally {
            gateway.process().resume();
        }
    }

    @Test
    @Tag("long")
    @Tag("alone")
    @Tag("etcd")
    void t4_aGatewayPausedForLongerThanTheTimeout_expiresNoNodeThatKeptSendingHeartbeats(@TempDir Path dir)
            throws Exception {
        try (GatewayProcess gateway = GatewayProcess.start(dir, SHORT_TIMES);
                Sessions sessions = new Sessions(gateway, 3)) {
            sessions.awaitHeartbeats();
            long revision = sessions.revision();

            pause(gateway, TIMEOUT.multipliedBy(2), () -> {});

            sessions.awaitHeartbeats();
            assertThat(sessions.registrations())
                    .as("no node had to register again")
                    .hasSize(3);
            assertThat(sessions.nodes()).hasSize(3).noneMatch(node -> node.status() == NodeStatus.FAILED);
            await("all nodes to be active")
                    .untilAsserted(
                            () -> assertThat(sessions.nodes()).allMatch(node -> node.status() == NodeStatus.ACTIVE));
            assertThat(sessions.revision() - revision)
                    .as("each node became suspected and active again at most once")
                    .isLessThanOrEqualTo(6);
        }
    }

    @Test
    @Tag("long")
    @Tag("alone")
    @Tag("etcd")
    void t3_aWallClockJumpOfAnHour_inEitherDirection_affectsNoLeaseTermOrRevision(@TempDir Path dir) throws Exception {
        WallClock wallClock = new WallClock(dir);
        try (GatewayProcess gateway = GatewayBuilder.in(dir)
                .options(SHORT_TIMES)
                .options("--suspect-after", "2s")
                .startProcess(new GatewayJvm().environment(wallClock.environment()))) {
            DevNamespace alpha = gateway.certs().namespace("alpha");
            try (MemberChannel node = withBackdatedToken(gateway, alpha, 1);
                    MemberChannel silent = withBackdatedToken(gateway, alpha, 2)) {
                HeartbeatLoop heartbeats = new HeartbeatLoop(node);
                register(node, 1);
                NodeCalls.reportLeader(node, 1, 1, 7);
                long revision = heartbeats.once().getRevision();
                for (Duration step : List.of(Duration.ofHours(1), Duration.ofHours(-1), Duration.ZERO)) {
                    wallClock.step(step);
                    heartbeats.until(
                            () -> wallClockOffset(node).minus(step).abs().compareTo(Duration.ofMinutes(5)) < 0);
                    heartbeats.forLongerThan(TIMEOUT);
                    assertThat(heartbeats.once().getRevision())
                            .as("the revision with a wall clock offset of " + step)
                            .isEqualTo(revision);
                    assertThat(leader(node).getTerm()).isEqualTo(7);
                    assertThat(leader(node).getLeader().getNodeId()).isEqualTo(1);
                }
                // A node that sends no heartbeats must expire even if the wall clock jumps. Take the start time before
                // registering, because the lease starts before the reply arrives.
                long silentSince = System.nanoTime();
                register(silent, 2);
                wallClock.step(Duration.ofHours(-1));
                heartbeats.until(() -> nodes(node).getNodesList().stream().noneMatch(other -> other.getNodeId() == 2));
                assertThat(Duration.ofNanos(System.nanoTime() - silentSince)).isGreaterThanOrEqualTo(TIMEOUT);
            }
        }
    }

    @Test
    @Tag("long")
    @Tag("alone")
    @Tag("etcd")
    void t1_aKilledProcess_isSuspectedWhenItsStreamBreaks_withoutWaitingForMissedHeartbeats(@TempDir Path dir)
            throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(
                        dir,
                        "--node-timeout",
                        "300s",
                        "--heartbeat-interval",
                        "1s",
                        "--suspect-after",
                        "200s",
                        "--stream-grace",
                        "1s");
                ChildProcess node = gateway.demoNode("JGROUPS", 1, dir);
                GatewayClient operator = client(gateway, operator(gateway))) {
            node.awaitLine("alpha/node-1: is a member");
            Instant joined = node(operator, 1).lastSeen();
            await("a heartbeat, which shows that the stream is open")
                    .until(() -> node(operator, 1).lastSeen().isAfter(joined.plusMillis(500)));
            long killed = System.nanoTime();
            node.kill();
            await("the node to be suspected").until(() -> node(operator, 1).status() == NodeStatus.SUSPECTED);
            Duration after = Duration.ofNanos(System.nanoTime() - killed);
            System.out.println("LeasesIT: a killed process was suspected after " + after.toMillis()
                    + " ms (grace 1000 ms, suspect-after 200 s)");
            assertThat(after).isBetween(Duration.ofSeconds(1), Duration.ofSeconds(20));
            assertThat(operator.stats().failedNodes())
                    .as("a suspected node does not count as failed")
                    .isZero();
        }
    }

    @Test
    @Tag("long")
    @Tag("alone")
    @Tag("etcd")
    void t1_aSilentNode_doesNotFailBeforeTheTimeout(@TempDir Path dir) throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir, SHORT_TIMES);
                GatewayClient operator = client(gateway, operator(gateway));
                MemberChannel silent = NodeCalls.node(gateway, 1)) {
            register(silent, 1);
            long lastHeartbeat = System.nanoTime();
            assertThat(heartbeat(silent, 1).getStatus()).isEqualTo("acknowledged");
            await("the node to expire")
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> operator.stats().failedNodes() == 1);
            long failed = System.nanoTime();
            System.out.println("LeasesIT: last heartbeat to expiry took " + (failed - lastHeartbeat) / 1_000_000
                    + " ms (timeout " + TIMEOUT.toMillis() + " ms, sweep 100 ms)");
            assertThat(Duration.ofNanos(failed - lastHeartbeat)).isGreaterThanOrEqualTo(TIMEOUT);
            assertThat(heartbeat(silent, 1).getStatus()).isEqualTo("not_found");
        }
    }

    private static String status(MemberChannel channel, int id) {
        GetNodesRequest all = GetNodesRequest.newBuilder()
                .addAllStatuses(List.of("active", "suspected", "failed"))
                .build();
        return NodeCalls.stub(channel).getNodes(all).getNodesList().stream()
                .filter(node -> node.getNodeId() == id)
                .findFirst()
                .orElseThrow()
                .getStatus();
    }

    private static Path operator(RunningGateway gateway) {
        return gateway.certs().dir().resolve("alpha/operator-admin");
    }

    private static GatewayClient client(RunningGateway gateway, Path credentials) {
        return GatewayClient.builder()
                .target(gateway.target())
                .credentials(NodeCredentials.fromDirectory(credentials))
                .build();
    }

    private static Node node(GatewayClient client, int id) {
        return client.nodes().nodes().stream()
                .filter(node -> node.id() == id)
                .findFirst()
                .orElseThrow();
    }

    /**
     * Connects with a token that was issued two hours ago, so that the token is valid even if the gateway's clock is an
     * hour behind.
     */
    private static MemberChannel withBackdatedToken(RunningGateway gateway, DevNamespace alpha, int id)
            throws Exception {
        DevCredentials node = alpha.node(id);
        String token = alpha.tokens()
                .token(alpha.tokens()
                        .specFor(node.credential().certificate())
                        .issuedAt(Instant.now().minus(Duration.ofHours(2)))
                        .expiresAt(Instant.now().plus(Duration.ofHours(6))));
        return new MemberChannel(gateway, node.credential(), token);
    }

    private static void register(MemberChannel channel, int id) {
        NodeCalls.register(channel, id, id);
    }

    private static HeartbeatResponse heartbeat(MemberChannel channel, int id) {
        return NodeCalls.heartbeat(channel, id, id);
    }

    private static GetNodesResponse nodes(MemberChannel channel) {
        return GatewayServiceGrpc.newBlockingStub(channel.channel()).getNodes(GetNodesRequest.getDefaultInstance());
    }

    private static GetLeaderResponse leader(MemberChannel channel) {
        return GatewayServiceGrpc.newBlockingStub(channel.channel()).getLeader(GetLeaderRequest.getDefaultInstance());
    }

    /** Returns how far the gateway's wall clock is ahead of this process's wall clock. */
    private static Duration wallClockOffset(MemberChannel channel) {
        double gatewaySeconds = GatewayServiceGrpc.newBlockingStub(channel.channel())
                .healthCheck(HealthCheckRequest.getDefaultInstance())
                .getTimestamp();
        return Duration.between(Instant.now(), Instant.ofEpochMilli((long) (gatewaySeconds * 1000)));
    }

    /** Sends a heartbeat for node 1 every 50 ms while the test waits, and asserts that each one is acknowledged. */
    private record HeartbeatLoop(MemberChannel node) {
        HeartbeatResponse once() {
            HeartbeatResponse reply = heartbeat(node, 1);
            assertThat(reply.getStatus()).isEqualTo("acknowledged");
            return reply;
        }

        void until(BooleanSupplier done) {
            await("a condition while sending heartbeats").until(() -> {
                once();
                return done.getAsBoolean();
            });
        }

        void forLongerThan(Duration time) {
            long start = System.nanoTime();
            until(() -> System.nanoTime() - start
                    > time.multipliedBy(3).dividedBy(2).toNanos());
        }
    }

    /**
     * Uses the Java client to register nodes 1 to {@code count} in the namespace "alpha". Records each registration,
     * including any re-registration.
     */
    private static final class Sessions implements AutoCloseable {
        private final List<GatewayClient> clients = new ArrayList<>();
        private final List<Registration> registrations = new CopyOnWriteArrayList<>();

        Sessions(RunningGateway gateway, int count) {
            for (int id = 1; id <= count; id++) {
                GatewayClient client =
                        client(gateway, gateway.certs().namespace("alpha").nodeDirectory(id));
                clients.add(client);
                DiscoverySession session = new DiscoveryNode(client)
                        .joinCluster(NodeDescription.of(NodeCalls.address(id), 5000), new SessionListener() {
                            @Override
                            public void registered(Registration registration) {
                                registrations.add(registration);
                            }
                        });
                session.reportLeader(1, OptionalLong.of(1));
            }
        }

        List<Registration> registrations() {
            return registrations;
        }

        List<Node> nodes() {
            return clients.getFirst().nodes().nodes();
        }

        long revision() {
            return clients.getFirst().nodes().revision().number();
        }

        /** Waits until the gateway has received a new heartbeat from each node. */
        void awaitHeartbeats() {
            Instant now = Instant.now();
            await("a heartbeat from each node")
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(nodes())
                            .filteredOn(node -> node.id() <= clients.size())
                            .hasSize(clients.size())
                            .allMatch(node -> node.lastSeen().isAfter(now)));
        }

        @Override
        public void close() {
            clients.forEach(GatewayClient::close);
        }
    }
}
