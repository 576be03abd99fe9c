package io.rollcall.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterables;
import io.grpc.StatusRuntimeException;
import io.rollcall.client.ClusterMember;
import io.rollcall.client.ClusterStart;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionListener;
import io.rollcall.protocol.JoinToken;
import io.rollcall.server.api.registry.RestoreChecks;
import io.rollcall.server.store.etcd.EtcdClient;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.EtcdRegistry;
import io.rollcall.server.store.etcd.EtcdRestore;
import io.rollcall.server.store.etcd.StoreInternals;
import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.BackupCommands;
import io.rollcall.systemtests.harness.DiscoveryNode;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.testing.TestPorts;
import io.rollcall.v1.RequestEpochRequest;
import io.rollcall.v1.RequestEpochResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores a backup from before a running cluster was formed, and then starts a new node (B11). */
class RestoredClustersIT {
    private static final NodeDescription NODE = NodeDescription.of("10.0.0.1", 5000);
    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(300);

    private final String firstPrefix = "/" + UUID.randomUUID() + "/";
    private final String restoredPrefix = "/" + UUID.randomUUID() + "/";
    private final List<AutoCloseable> resources = new ArrayList<>();
    private GatewayBuilder builder;
    private InProcessGateway gateway;
    private String store;
    private String policy;

    @TempDir
    private Path dir;

    /** @param kind sqlite, etcd, or snapshot for an etcd that is restored from its own snapshot */
    private void start(String kind, String bootstrapPolicy, String... options) throws IOException {
        store = kind;
        policy = bootstrapPolicy;
        builder = builder(dir, firstPrefix).port(TestPorts.reserve()).options(options);
        gateway = builder.start();
    }

    private GatewayBuilder builder(Path directory, String prefix) {
        GatewayBuilder common = GatewayBuilder.in(directory)
                .enrollment()
                .options("--bootstrap-policy=" + policy, AdminCli.TOKEN_OPTION);
        return store.equals("sqlite")
                ? common.options("--store", store)
                : common.onEtcd().options("--etcd-prefix=" + prefix, "--cluster-lease-ttl=60s");
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
        gateway.close();
    }

    private void backUp() throws IOException {
        if (!store.equals("snapshot")) {
            BackupCommands.run(0, builder, "backup", dir.resolve("backup.zip").toString());
            return;
        }
        try (EtcdClient etcd = StoreInternals.client(SharedEtcd.get())) {
            EtcdRegistry original = new EtcdRegistry(etcd, new EtcdKeys(firstPrefix));
            new EtcdRestore(etcd, new EtcdKeys(restoredPrefix)).run(original.read(), original.id());
        }
    }

    private void restore() throws IOException {
        gateway.close();
        Files.move(dir.resolve("data"), dir.resolve("old-data"));
        if (!store.equals("sqlite")) {
            builder.options("--etcd-prefix=" + restoredPrefix);
        }
        if (store.equals("snapshot")) {
            BackupCommands.run(0, builder, "adopt-restore");
        } else {
            BackupCommands.run(0, builder, "restore", dir.resolve("backup.zip").toString());
        }
        gateway = builder.start();
    }

    private GatewayClient client(int node) {
        GatewayClient client = GatewayClient.builder()
                .target(gateway.target())
                .credentials(NodeCredentials.fromDirectory(
                        gateway.certs().namespace("alpha").nodeDirectory(node)))
                .build();
        resources.add(client);
        return client;
    }

    private ClusterMember startMember(int node) throws Exception {
        ClusterMember member = client(node).join(NODE, new SessionListener() {});
        member.reportReady(member.awaitStart(JvmSetup.TIMEOUT), JvmSetup.TIMEOUT);
        return member;
    }

    @Test
    @Tag("e2e")
    void b11_aClusterThatFormedAgainAfterTheBackup_isTakenBack() throws Exception {
        b11_aClusterThatFormedAfterTheBackup_isTakenBack("sqlite", "when-empty", true, "member");
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "sqlite, once, false, member", "sqlite, once, false, legacy", "sqlite, once, true, member",
        "sqlite, once, true, legacy", "sqlite, when-empty, false, member", "sqlite, when-empty, true, legacy",
        "etcd, once, false, member", "etcd, once, false, legacy", "etcd, once, true, member",
        "etcd, when-empty, true, member", "etcd, when-empty, true, legacy", "etcd, when-empty, false, legacy",
        "snapshot, once, false, legacy", "snapshot, once, true, member", "snapshot, when-empty, true, member"
    })
    void b11_aClusterThatFormedAfterTheBackup_isTakenBack(String kind, String policy, boolean wasUsed, String client)
            throws Exception {
        start(kind, policy, "--heartbeat-interval=1s", "--node-timeout=300s");
        if (wasUsed) {
            startMember(3).close();
        }
        backUp();
        if (wasUsed && policy.equals("once")) {
            AdminCli.at(gateway).ok("cluster reset alpha --yes --reason test");
        }
        if (client.equals("legacy")) {
            assertThat(new DiscoveryNode(client(1)).joinCluster(NODE).isBootstrap())
                    .isTrue();
        } else {
            startMember(1);
        }

        restore();

        ClusterMember newNode = client(2).join(NodeDescription.of("10.0.0.2", 5000), new SessionListener() {});
        ClusterStart start = newNode.awaitStart(JvmSetup.TIMEOUT);
        assertThat(start.bootstrap()).isFalse();
        assertThat(start.epoch()).isEqualTo(wasUsed ? 2 : 1);
        assertThat(start.members()).extracting(Node::id).containsExactly(1);
        if (client.equals("legacy")) {
            GatewayClient observer = client(4);
            await("the legacy leader")
                    .until(() -> observer.leader().leader().map(Node::id).equals(Optional.of(1)));
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLegacyNodeThatHasLivedThroughARestore_stillFollowsAReset(boolean isInBackup) throws Exception {
        start("sqlite", "once", "--heartbeat-interval=1s", "--node-timeout=300s");
        if (!isInBackup) {
            backUp();
        }
        new DiscoveryNode(client(1)).joinCluster(NODE);
        if (isInBackup) {
            backUp();
        }
        restore();
        GatewayClient observer = client(4);
        Instant restored = Instant.now();
        await().until(() -> observer.nodes().nodes().stream()
                .anyMatch(node -> node.lastSeen().isAfter(restored.plusSeconds(2))));

        AdminCli.at(gateway).ok("cluster reset alpha --yes --reason test --force");

        await().untilAsserted(() ->
                assertThat(observer.nodes().nodes()).extracting(Node::epoch).containsExactly(2L));
    }

    @Tag("e2e")
    @ParameterizedTest
    @CsvSource({"sqlite, once", "etcd, when-empty", "snapshot, once"})
    void b11_withoutMembers_theGrantWaitsForOneNodeTimeout_butOnlyInRestoredNamespaces(String kind, String policy)
            throws Exception {
        start(kind, policy);
        backUp();
        restore();

        EnrollingGateway admin = new EnrollingGateway(gateway);
        assertThat(NodeCalls.register(enroll(admin.newNamespace(), "node/1"), 1, 1)
                        .getIsBootstrap())
                .isTrue();
        ClusterMember waiting = client(1).join(NODE, new SessionListener() {});
        await().untilAsserted(() -> assertThatThrownBy(() -> waiting.awaitStart(Duration.ZERO))
                .hasMessageContainingAll("AWAITING_MEMBERS", "one node timeout", "'rollcall cluster reset "));

        gateway.elapse(NODE_TIMEOUT.plusSeconds(10));
        assertThat(waiting.awaitStart(JvmSetup.TIMEOUT)).isEqualTo(new ClusterStart(1, true, false, List.of()));
    }

    private MemberChannel enroll(String namespace, String identity) throws Exception {
        EnrollmentClient key = new EnrollmentClient(namespace);
        JoinToken token = new EnrollingGateway(gateway).token(namespace, identity);
        // After its clock has jumped, a gateway takes its copy of etcd for stale until etcd has responded again.
        return connect(await().until(() -> key.enroll(gateway, token), reply -> reply.status() != 503));
    }

    private MemberChannel connect(EnrollmentClient.Reply credentials) throws Exception {
        return connect(credentials, gateway);
    }

    private MemberChannel connect(EnrollmentClient.Reply credentials, InProcessGateway at) throws Exception {
        MemberChannel channel = credentials.connect(at);
        resources.add(channel);
        return channel;
    }

    /**
     * @param contact how the unknown member shows that it runs: with a connection, with a connection to a gateway that
     *     does not own the namespace, or only with a renewal, as a Python client does after its certificate has expired
     * @param end how the operator ends the wait
     */
    @Tag("e2e")
    @ParameterizedTest
    @CsvSource({
        "sqlite, once, connection, reset", "sqlite, when-empty, renewal, readmission",
        "etcd, when-empty, standby, reset", "etcd, once, standby, readmission"
    })
    void b11_aMemberThatEnrolledAfterTheBackup_makesNewNodesWait(String kind, String policy, String contact, String end)
            throws Exception {
        start(kind, policy);
        AdminCli.at(gateway).ok("namespace create shop --bootstrap-policy " + policy);
        boolean wasUsed = policy.equals("when-empty");
        if (wasUsed) {
            MemberChannel earlier = enroll("shop", "node/3");
            NodeCalls.join(earlier, 3, request -> request);
            NodeCalls.reportReady(earlier, 3, 1);
            NodeCalls.leave(earlier, 3, request -> request);
        }
        backUp();
        EnrollmentClient key = new EnrollmentClient("shop");
        EnrollmentClient.Reply member = key.enroll(gateway, new EnrollingGateway(gateway).token("shop", "node/1"));
        restore();

        if (contact.equals("renewal")) {
            assertThat(key.renew(gateway, "node/1").error()).isEqualTo("not_enrolled");
            awaitRefusedNode(2);
        } else if (contact.equals("standby")) {
            try (InProcessGateway standby = builder(dir.resolve("standby"), restoredPrefix)
                    .certs(gateway.certs())
                    .start()) {
                assertRefused(member, standby);
            }
        } else {
            assertRefused(member, gateway);
        }
        gateway.elapse(Duration.ofSeconds(40));
        gateway.close();
        gateway = builder.start();
        gateway.elapse(Duration.ofSeconds(40));
        MemberChannel newNode = awaitRefusedNode(4);
        assertThat(new EnrollmentClient("shop")
                        .enroll(gateway, new EnrollingGateway(gateway).token("shop", 1))
                        .identity())
                .as("the next free ID, which must not be that of the refused member")
                .isNotEqualTo("node/1");
        assertThat(AdminCli.at(gateway).ok("status shop").out())
                .containsAnyOf("has refused node 1, which the backup lacks", "refuses, such as node 1");

        if (end.equals("reset")) {
            AdminCli.at(gateway).ok("cluster reset shop --force --yes --reason test");
            assertThat(NodeCalls.registerAsJoining(newNode, 4, 5).getIsBootstrap())
                    .isTrue();
        } else {
            MemberChannel back = connect(key.enroll(gateway, new EnrollingGateway(gateway).token("shop", "node/1")));
            NodeCalls.join(back, 1, request -> request.setJoining(false).setMemberOfEpoch(2));
            assertThat(NodeCalls.registerAsJoining(newNode, 4, 5))
                    .satisfies(reply -> assertThat(reply.getEpoch()).isEqualTo(2))
                    .satisfies(reply -> assertThat(reply.getIsBootstrap()).isFalse());
            await().untilAsserted(() -> assertThat(
                            AdminCli.at(gateway).ok("status shop --events").out())
                    .contains("stopped waiting for its members"));
        }
    }

    /** The node is refused again at the standby after ten minutes, so the owner learns of that only from its report. */
    @Test
    @Tag("e2e")
    void b11_aRefusedNode_isForgotten_onlyOnceNoGatewayHasRefusedItForFifteenMinutes() throws Exception {
        EnrollmentClient.Reply member = restoreWithoutAMember("etcd", "when-empty");
        InProcessGateway second = builder(dir.resolve("second"), restoredPrefix)
                .certs(gateway.certs())
                .start();
        resources.add(second);
        MemberChannel waiting = assertRefused(member, second);
        awaitStatus(second, "shop: forming", "in 15 min at the earliest");
        List<InProcessGateway> both = List.of(gateway, second);
        // After this time, the gateways have shared the namespaces, and a new owner has started its count.
        both.forEach(each -> each.elapse(Duration.ofMinutes(7)));
        AtomicInteger earlier = new AtomicInteger();
        await("the last handover")
                .pollInterval(Duration.ofSeconds(2))
                .until(
                        second::ownedSlots,
                        slots -> earlier.getAndSet(slots) == slots
                                && slots > 0
                                && slots + gateway.ownedSlots() == RunningGateway.SLOTS);
        InProcessGateway standby = await().until(
                        () -> both.stream()
                                .filter(each -> !new AuditLines(each.dataDir()).isOwnerOf("shop"))
                                .toList(),
                        standbys -> standbys.size() == 1)
                .getFirst();

        for (int attempt = 0; attempt < 2; attempt++) {
            tryOnce(member, standby);
            awaitStatus(standby, "in 15 min at the earliest");
            both.forEach(each -> each.elapse(Duration.ofMinutes(10)));
            awaitStatus(standby, "in 5 min at the earliest");
        }
        both.forEach(each -> each.elapse(Duration.ofMinutes(6)));

        await().ignoreException(StatusRuntimeException.class)
                .until(() -> NodeCalls.registerAsJoining(waiting, 2, 2).getIsBootstrap());
    }

    @Test
    @Tag("e2e")
    void b11_underOnce_aRefusedNode_isNeverForgotten() throws Exception {
        MemberChannel waiting = assertRefused(restoreWithoutAMember("sqlite", "once"), gateway);

        gateway.elapse(Duration.ofMinutes(16));

        await().during(RestoreChecks.INTERVAL.multipliedBy(3))
                .untilAsserted(() -> assertThat(obstacle(waiting, 2))
                        .contains("refuses, such as node 1")
                        .doesNotContain("forgets"));
    }

    /**
     * Restores the namespace "shop", and returns the credentials of its node 1, which has enrolled after the backup.
     */
    private EnrollmentClient.Reply restoreWithoutAMember(String kind, String bootstrapPolicy) throws Exception {
        start(kind, bootstrapPolicy);
        AdminCli.at(gateway).ok("namespace create shop --bootstrap-policy " + bootstrapPolicy);
        backUp();
        EnrollmentClient.Reply member =
                new EnrollmentClient("shop").enroll(gateway, new EnrollingGateway(gateway).token("shop", "node/1"));
        restore();
        return member;
    }

    /** A gateway cluster notices most rollbacks of etcd by itself, so this test only presents the later epoch. */
    @Test
    @Tag("e2e")
    void b7_aLaterEpochThatAStandbyHasRefused_isAdoptedInsteadOfGranted() throws Exception {
        start("etcd", "when-empty");
        InProcessGateway standby = builder(dir.resolve("standby"), firstPrefix)
                .certs(gateway.certs())
                .start();
        resources.add(standby);
        ClusterMember recorded = startMember(1);
        try (MemberChannel later = NodeCalls.node(standby, 2)) {
            Runnable returns = () -> NodeCalls.join(
                    later, 2, request -> request.setJoining(false).setMemberOfEpoch(2));
            await().untilAsserted(
                            () -> assertThatThrownBy(returns::run).hasMessageContaining("recorded another cluster"));
            recorded.close();

            ClusterMember newNode = client(3).join(NodeDescription.of("10.0.0.3", 5000), new SessionListener() {});
            newNode.awaitView(view -> view.revision().epoch() == 2, JvmSetup.TIMEOUT);
            returns.run();

            ClusterStart start = newNode.awaitStart(JvmSetup.TIMEOUT);
            assertThat(start.bootstrap()).isFalse();
            assertThat(start.members()).extracting(Node::id).containsExactly(2);
        }
        assertThat(Iterables.concat(gateway.log(), standby.log()))
                .anyMatch(line -> line.contains("is a member of epoch 2, which this registry had not reached"));
    }

    private static void awaitStatus(InProcessGateway at, String... texts) {
        await().untilAsserted(() ->
                assertThat(AdminCli.at(at).run("status shop").out()).contains(texts));
    }

    private MemberChannel assertRefused(EnrollmentClient.Reply credentials, InProcessGateway at) throws Exception {
        tryOnce(credentials, at);
        return awaitRefusedNode(2);
    }

    /** Closes the channel, because gRPC would keep reconnecting, and each attempt counts as another refusal. */
    private static void tryOnce(EnrollmentClient.Reply credentials, InProcessGateway at) throws Exception {
        try (MemberChannel refused = credentials.connect(at)) {
            assertThatThrownBy(() -> NodeCalls.listed(refused)).hasMessageContaining("UNAVAILABLE");
        }
    }

    /** Enrolls a new node, and waits until it is told about the refused one. */
    private MemberChannel awaitRefusedNode(int id) throws Exception {
        MemberChannel node = enroll("shop", "node/" + id);
        await().untilAsserted(() ->
                assertThat(obstacle(node, id)).contains("refuses, such as node 1", "'rollcall cluster reset "));
        return node;
    }

    private static String obstacle(MemberChannel node, int id) {
        try {
            assertThat(NodeCalls.registerAsJoining(node, id, id).getIsBootstrap())
                    .isFalse();
            RequestEpochResponse wait = NodeCalls.stub(node)
                    .requestEpoch(RequestEpochRequest.newBuilder()
                            .setNodeId(id)
                            .setIncarnation(id)
                            .setConnectedMs(NODE_TIMEOUT.toMillis())
                            .build());
            return wait.getWaitingFor() + "; " + wait.getRemedy();
        } catch (StatusRuntimeException e) {
            return e.getMessage();
        }
    }
}
