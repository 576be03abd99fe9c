package io.rollcall.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayException;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.systemtests.harness.AuditLines;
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
 * Runs two gateways on a three-member etcd under load, while gateways and etcd members are killed, paused or
 * disconnected. Verifies that no node has to register again and that no acknowledged change is lost.
 */
@Tag("long")
@Tag("alone")
class ClusterFaultsIT {
    private static final boolean IS_LARGE = Boolean.getBoolean("rollcall.large");
    private static final int SESSIONS = IS_LARGE ? 1_000 : 50;
    private static final int FAULT_COUNT = IS_LARGE ? 10 : 6;
    private static final Duration QUORUM_OUTAGE = Duration.ofSeconds(IS_LARGE ? 60 : 15);
    private static final Duration LEASE = Duration.ofSeconds(2);
    /**
     * The extra time that is added to node leases after a takeover: the gateway's etcd lease TTL, plus one heartbeat
     * interval, plus a small margin.
     */
    private static final Duration LEASE_EXTENSION = Duration.ofSeconds(4);

    private static final Duration LONG_NODE_TIMEOUT = Duration.ofSeconds(60);
    /**
     * A node timeout that is shorter than {@link #QUORUM_OUTAGE}, so that nodes would expire if the outage counted
     * against their leases.
     */
    private static final Duration SHORT_NODE_TIMEOUT = Duration.ofSeconds(IS_LARGE ? 20 : 10);
    /**
     * The maximum number of data chunks that the TCP relay forwards between a gateway and etcd before a fault is
     * injected. The actual number is random. The maximum covers a few commits.
     */
    private static final int MAX_CHUNKS = 12;

    @TempDir
    private Path dir;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<MemberNode> sessions = new ArrayList<>();
    private final List<Server> servers = new ArrayList<>();
    private EtcdProcess etcd;
    private UpdateLoad changes;

    private <T extends AutoCloseable> T open(T resource) {
        opened.addFirst(resource);
        return resource;
    }

    /** A gateway that reaches each etcd member through a TCP relay, which lets the test hold back traffic. */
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
                "--cluster-lease-ttl",
                LEASE.toSeconds() + "s",
                "--heartbeat-interval",
                "1s",
                "--node-timeout",
                nodeTimeout.toSeconds() + "s",
                "--quota-node-write-rate",
                "1000000"
            };
            builder = GatewayBuilder.in(home).options(options);
            if (servers.isEmpty()) {
                builder.nodes(List.of(NodeRange.of("alpha", 1, SESSIONS)));
            } else {
                builder.certs(servers.getFirst().gateway.certs());
            }
            gateway = isProcess ? builder.startProcess() : builder.start();
            open(() -> gateway.close());
        }

        ChildProcess process() {
            return ((GatewayProcess) gateway).process();
        }

        void restart() {
            gateway.close();
            gateway = builder.certs(gateway.certs()).port(gateway.port()).startProcess();
        }

        boolean isOwner() {
            return new AuditLines(gateway.dataDir()).isOwnerOf("alpha");
        }
    }

    /**
     * Continuously updates the metadata of several nodes in round-robin order, and records each node's last
     * acknowledged update. Several nodes are used because, with a single node, the next update would overwrite a lost
     * update and hide the loss.
     */
    private static final class UpdateLoad implements AutoCloseable {
        private static final String STEP = "step";

        private final List<MemberNode> nodes;
        private final AtomicIntegerArray acknowledged;
        private final Thread thread = new Thread(this::change, "changes");
        private volatile int count;
        private volatile boolean isPaused;
        private volatile boolean isIdle;
        private volatile boolean isClosed;

        UpdateLoad(List<MemberNode> nodes) {
            this.nodes = nodes;
            this.acknowledged = new AtomicIntegerArray(nodes.size());
            thread.start();
        }

        private void change() {
            int step = 0;
            while (!isClosed) {
                isIdle = isPaused;
                if (!isPaused) {
                    change(++step);
                }
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
            }
        }

        private void change(int step) {
            int node = step % nodes.size();
            try {
                MemberNode member = nodes.get(node);
                NodeCalls.updateOnce(member.client(), member.session(), Map.of(STEP, Integer.toString(step)));
                acknowledged.set(node, step);
                count++;
            } catch (GatewayException _) {
                // The update may or may not have been applied. The node is updated again in the next round.
            }
        }

        /** Waits until more updates are acknowledged, which proves that the store is accepting writes. */
        void awaitMore() {
            int before = count;
            awaitCondition("more updates to be acknowledged").until(() -> count > before + nodes.size());
        }

        /** Stops sending further updates. An update that is already in flight still completes. */
        void pause() {
            isPaused = true;
        }

        /** Asserts that all updates acknowledged before the pause are stored, and then resumes the updates. */
        void assertDurableAndResume(RunningGateway owner) throws Exception {
            awaitCondition("the last update to complete").until(() -> isIdle);
            try (MemberChannel channel = NodeCalls.node(owner, 1)) {
                Map<Integer, Integer> storedSteps =
                        NodeCalls.stub(channel).getNodes(GetNodesRequest.getDefaultInstance()).getNodesList().stream()
                                .collect(Collectors.toMap(
                                        NodeInfo::getNodeId,
                                        node -> Integer.parseInt(node.getMetadataOrDefault(STEP, "0"))));
                for (int i = 0; i < nodes.size(); i++) {
                    assertThat(storedSteps.get(nodes.get(i).session().nodeId()))
                            .as("D1: the node's last acknowledged update")
                            .isGreaterThanOrEqualTo(acknowledged.get(i));
                }
            }
            isPaused = false;
        }

        @Override
        public void close() throws InterruptedException {
            isClosed = true;
            thread.join();
        }
    }

    private void startCluster(Duration nodeTimeout, boolean areProcesses) throws Exception {
        etcd = open(EtcdProcess.start(Files.createDirectory(dir.resolve("etcd")), 3));
        servers.add(new Server(dir.resolve("a"), nodeTimeout, areProcesses));
        servers.add(new Server(dir.resolve("b"), nodeTimeout, areProcesses));
        List<String> targets =
                servers.stream().map(server -> server.gateway.target()).toList();
        for (int id = 1; id <= SESSIONS; id++) {
            Path credentials =
                    servers.getFirst().gateway.certs().namespace("alpha").nodeDirectory(id);
            sessions.add(open(new MemberNode(targets, credentials)));
        }
        changes = open(new UpdateLoad(sessions.subList(0, 3)));
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    private static ConditionFactory awaitCondition(String description) {
        return await(description).pollInterval(Duration.ofMillis(20));
    }

    private Server awaitOwner() {
        List<Server> owners = awaitCondition("exactly one gateway to be the owner")
                .until(() -> servers.stream().filter(Server::isOwner).toList(), found -> found.size() == 1);
        return owners.getFirst();
    }

    /** Waits for a new heartbeat from every node, and asserts that no session and no acknowledged update was lost. */
    private void assertNothingLost() throws Exception {
        RunningGateway owner = awaitOwner().gateway;
        MemberNode.awaitHeartbeats(sessions, owner, LEASE_EXTENSION);
        changes.assertDurableAndResume(owner);
    }

    @Test
    void t1_d1_killingOrPausingTheOwnerDuringACommit_losesNothing() throws Exception {
        startCluster(LONG_NODE_TIMEOUT, true);
        Random random = new Random(7);
        for (int point = 0; point < FAULT_COUNT; point++) {
            changes.awaitMore();
            // Rebalancing can move the namespace, so find its owner immediately before the fault.
            Server first = awaitOwner();
            Server other = first == servers.get(0) ? servers.get(1) : servers.get(0);
            int chunk = 1 + random.nextInt(MAX_CHUNKS);
            first.gate.hold(chunk);
            awaitCondition("the relay to hold a chunk").until(first.gate::isHeld);
            changes.pause();
            Instant faultTime = Instant.now();
            boolean isKilled = point % 2 == 0;
            if (isKilled) {
                first.process().kill();
            } else {
                first.process().pause();
            }
            first.gate.release();
            awaitCondition("the other gateway to become the owner").until(other::isOwner);
            System.out.printf(
                    "ClusterFaultsIT: owner %s with chunk %d in flight, takeover after %d ms (lease %d ms)%n",
                    isKilled ? "killed" : "paused",
                    chunk,
                    Duration.between(faultTime, other.gateway.awaitTakeover(faultTime))
                            .toMillis(),
                    LEASE.toMillis());
            if (isKilled) {
                first.restart();
            } else {
                Thread.sleep(LEASE); // Extend the pause to about twice the etcd lease TTL.
                first.process().resume();
            }
            assertNothingLost();
        }
    }

    /** Kills and pauses each etcd member in turn, which ensures that a failure of the etcd leader is also tested. */
    @Test
    void d1_killingAndPausingEtcdMembersUnderLoad_losesNothing() throws Exception {
        startCluster(LONG_NODE_TIMEOUT, false);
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
        assertNothingLost();
    }

    /**
     * Verifies that no node's lease expires while etcd has no quorum (T4). This must hold even though the gateways stop
     * acknowledging heartbeats during a long etcd outage.
     */
    @Test
    void t4_quorumLossLongerThanALease_refusesChanges_butKeepsSessions() throws Exception {
        startCluster(SHORT_NODE_TIMEOUT, false);
        changes.awaitMore();
        List<EtcdProcess.Member> majority = etcd.members().subList(0, 2);
        for (EtcdProcess.Member member : majority) {
            member.signal("STOP");
        }
        Thread.sleep(1_000); // let any update that is still in flight complete
        int stored = changes.count;
        Thread.sleep(QUORUM_OUTAGE);
        assertThat(changes.count)
                .as("no update is acknowledged while etcd has no quorum")
                .isEqualTo(stored);
        for (EtcdProcess.Member member : majority) {
            member.signal("CONT");
        }
        changes.awaitMore();
        changes.pause();
        assertNothingLost();
    }
}
