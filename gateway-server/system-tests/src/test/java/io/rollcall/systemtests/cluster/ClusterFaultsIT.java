package io.rollcall.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.rollcall.client.GatewayException;
import io.rollcall.client.NodeDescription;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.MemberNode;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.NodeInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two gateways on three members of etcd, with sessions and changes, while parts of it are killed, stopped or cut off. No
 * session has to register anew, and whatever was acknowledged is there afterwards.
 */
@Tag("long")
@Tag("alone")
class ClusterFaultsIT {
    private static final boolean IS_LARGE = Boolean.getBoolean("rollcall.large");
    private static final int SESSIONS = IS_LARGE ? 1_000 : 50;
    private static final int POINTS = IS_LARGE ? 10 : 6;
    private static final Duration WITHOUT_QUORUM = Duration.ofSeconds(IS_LARGE ? 60 : 15);
    private static final Duration LEASE = Duration.ofSeconds(2);
    /** For how long the leases of nodes run on after a takeover: that and a heartbeat interval, and a little. */
    private static final Duration CREDIT = Duration.ofSeconds(4);

    private static final Duration UNHURRIED = Duration.ofSeconds(60);
    /** Shorter than the time without a quorum. */
    private static final Duration HURRIED = Duration.ofSeconds(IS_LARGE ? 20 : 10);
    /** Pieces that pass between a gateway and etcd during a few commits. */
    private static final int MOST_PIECES = 12;

    @TempDir
    private Path dir;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<MemberNode> members = new ArrayList<>();
    private final List<Server> servers = new ArrayList<>();
    private EtcdProcess etcd;
    private Changes changes;

    private <T extends AutoCloseable> T open(T resource) {
        opened.add(0, resource);
        return resource;
    }

    /** A gateway, and its ways to the members of etcd. */
    private final class Server {
        private final HoldingGate gate = new HoldingGate();
        private final GatewayBuilder builder;
        private RunningGateway gateway;

        Server(Path home, Duration nodeTimeout, boolean isProcess) throws IOException {
            List<String> endpoints = new ArrayList<>();
            for (EtcdProcess.Member member : etcd.members()) {
                endpoints.add(open(new Relay(member.address().port(), gate)).target());
            }
            String[] options = {
                "--store",
                "etcd",
                "--etcd-endpoints",
                String.join(",", endpoints),
                "--cluster-lease",
                LEASE.toSeconds() + "s",
                "--heartbeat-interval",
                "1s",
                "--node-timeout",
                nodeTimeout.toSeconds() + "s",
                "--quota-member-changes",
                "1000000"
            };
            builder = GatewayBuilder.in(home).options(options);
            if (servers.isEmpty()) {
                builder.nodes(List.of(NodeRange.of("alpha", 1, SESSIONS)));
            } else {
                builder.certs(servers.get(0).gateway.certs());
            }
            gateway = isProcess ? builder.startProcess() : builder.start();
            open(() -> gateway.close());
        }

        ChildProcess process() {
            return ((GatewayProcess) gateway).process();
        }

        void startAgain() {
            gateway.close();
            gateway = builder.certs(gateway.certs()).port(gateway.port()).startProcess();
        }

        boolean decides() {
            try (MemberChannel channel = NodeCalls.node(gateway, 1)) {
                return HealthGrpc.newBlockingStub(channel.channel())
                                .check(HealthCheckRequest.newBuilder()
                                        .setService("rollcall.v1.GatewayService")
                                        .build())
                                .getStatus()
                        == ServingStatus.SERVING;
            } catch (Exception unreachable) {
                return false;
            }
        }
    }

    /**
     * Nodes that change their metadata in turns, all the time, and remember up to where each was acknowledged. A change that
     * is lost shows, since the next ones are of other nodes.
     */
    private static final class Changes implements AutoCloseable {
        private static final String STEP = "step";

        private final List<MemberNode> nodes;
        private final AtomicIntegerArray acknowledged;
        private final Thread thread = new Thread(this::change, "changes");
        private volatile int count;
        private volatile boolean isPaused;
        private volatile boolean isResting;
        private volatile boolean isOver;

        Changes(List<MemberNode> nodes) {
            this.nodes = nodes;
            this.acknowledged = new AtomicIntegerArray(nodes.size());
            thread.start();
        }

        private void change() {
            int step = 0;
            while (!isOver) {
                isResting = isPaused;
                if (!isPaused) {
                    change(++step);
                }
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
            }
        }

        private void change(int step) {
            int node = step % nodes.size();
            try {
                nodes.get(node)
                        .session()
                        .update(NodeDescription.of("10.0.0.1", 5000).metadata(Map.of(STEP, Integer.toString(step))));
                acknowledged.set(node, step);
                count++;
            } catch (GatewayException e) {
                // It is tried again, and may have happened.
            }
        }

        /** Waits for some more, so that something has been stored after this moment. */
        void awaitMore() {
            int before = count;
            patiently("changes to go on").until(() -> count > before + nodes.size());
        }

        /** Ends with the change that is under way. */
        void pause() {
            isPaused = true;
        }

        /** Looks for what was acknowledged before the pause, and goes on. */
        void requireKept(RunningGateway deciding) throws Exception {
            patiently("the last change").until(() -> isResting);
            try (MemberChannel any = NodeCalls.node(deciding, 1)) {
                Map<Integer, Integer> kept =
                        NodeCalls.stub(any).getNodes(GetNodesRequest.getDefaultInstance()).getNodesList().stream()
                                .collect(Collectors.toMap(
                                        NodeInfo::getNodeId,
                                        node -> Integer.parseInt(node.getMetadataOrDefault(STEP, "0"))));
                for (int i = 0; i < nodes.size(); i++) {
                    assertThat(kept.get(nodes.get(i).session().nodeId()))
                            .as("D1: the last change of a node that was acknowledged")
                            .isGreaterThanOrEqualTo(acknowledged.get(i));
                }
            }
            isPaused = false;
        }

        @Override
        public void close() throws InterruptedException {
            isOver = true;
            thread.join();
        }
    }

    private void begin(Duration nodeTimeout, boolean areProcesses) throws Exception {
        etcd = open(EtcdProcess.start(Files.createDirectory(dir.resolve("etcd")), 3));
        servers.add(new Server(dir.resolve("a"), nodeTimeout, areProcesses));
        servers.add(new Server(dir.resolve("b"), nodeTimeout, areProcesses));
        List<String> targets =
                servers.stream().map(server -> server.gateway.target()).toList();
        for (int id = 1; id <= SESSIONS; id++) {
            Path credentials = servers.get(0).gateway.certs().namespace("alpha").nodeDirectory(id);
            members.add(open(new MemberNode(targets, credentials)));
        }
        changes = open(new Changes(members.subList(0, 3)));
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    private static ConditionFactory patiently(String what) {
        return await(what).pollInterval(Duration.ofMillis(20));
    }

    private Server awaitDeciding() {
        patiently("exactly one to decide")
                .until(() -> servers.get(0).decides() != servers.get(1).decides());
        return servers.get(0).decides() ? servers.get(0) : servers.get(1);
    }

    /** Waits until each node was heard from after this moment, and looks at what must not have happened. */
    private void requireAll() throws Exception {
        RunningGateway deciding = awaitDeciding().gateway;
        MemberNode.awaitHeartbeats(members, deciding, CREDIT);
        changes.requireKept(deciding);
    }

    @Test
    void t1_d1_theGatewayThatDecides_isKilledOrStopped_atAnyPointOfACommit() throws Exception {
        begin(UNHURRIED, true);
        Random random = new Random(7);
        for (int point = 0; point < POINTS; point++) {
            Server first = awaitDeciding();
            Server other = first == servers.get(0) ? servers.get(1) : servers.get(0);
            int piece = 1 + random.nextInt(MOST_PIECES);
            changes.awaitMore();
            first.gate.hold(piece);
            patiently("a piece to be held").until(first.gate::isHeld);
            changes.pause();
            Instant ended = Instant.now();
            boolean isKilled = point % 2 == 0;
            if (isKilled) {
                first.process().kill();
            } else {
                first.process().stop();
            }
            first.gate.release();
            patiently("the other to decide").until(other::decides);
            System.out.printf(
                    "ClusterFaultsIT: %s with its piece %d under way, the other took over after %d ms (lease %d ms)%n",
                    isKilled ? "killed" : "stopped",
                    piece,
                    Duration.between(ended, other.gateway.awaitTakeover(ended)).toMillis(),
                    LEASE.toMillis());
            if (isKilled) {
                first.startAgain();
            } else {
                Thread.sleep(LEASE.toMillis()); // twice the lease in all
                first.process().resume();
            }
            requireAll();
        }
    }

    /** One after the other, so that the leader is among them. */
    @Test
    void d1_membersOfEtcd_areKilledAndStopped_whileChangesGoOn() throws Exception {
        begin(UNHURRIED, false);
        for (EtcdProcess.Member member : etcd.members()) {
            member.kill();
            changes.awaitMore();
            member.start();
        }
        for (EtcdProcess.Member member : etcd.members()) {
            member.signal("STOP");
            changes.awaitMore();
            member.signal("CONT");
        }
        changes.pause();
        requireAll();
    }

    /** T4: nothing can be stored, so no lease may end; heartbeats fail once their grace is over. */
    @Test
    void t4_withoutAQuorum_forLongerThanALease_changesAreRefused_andSessionsGoOn() throws Exception {
        begin(HURRIED, false);
        changes.awaitMore();
        List<EtcdProcess.Member> most = etcd.members().subList(0, 2);
        for (EtcdProcess.Member member : most) {
            member.signal("STOP");
        }
        Thread.sleep(1_000); // a change may have been under way
        int stored = changes.count;
        Thread.sleep(WITHOUT_QUORUM.toMillis());
        assertThat(changes.count).as("changes without a quorum").isEqualTo(stored);
        for (EtcdProcess.Member member : most) {
            member.signal("CONT");
        }
        changes.awaitMore();
        changes.pause();
        requireAll();
    }
}
