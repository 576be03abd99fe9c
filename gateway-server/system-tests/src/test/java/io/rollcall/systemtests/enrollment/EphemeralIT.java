package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.EpochFile;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionListener;
import io.rollcall.protocol.JoinToken;
import io.rollcall.server.admin.node.IdentityFacade;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.store.backup.Backups;
import io.rollcall.server.tenant.identity.EnrollmentRestore;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.server.testing.FakeFreshness;
import io.rollcall.server.testing.ForwardingStore;
import io.rollcall.systemtests.admin.ApiClient;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.BackupCommands;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.EnrollmentClient.Reply;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayClock;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.v1.RemoveNodeRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when the gateway forgets identities without an administrator, and when it must not (E6). */
class EphemeralIT {
    private final GatewayClock clock = new GatewayClock();

    /** The machine that last got a certificate for each id. */
    private final Map<Integer, Machine> holders = new HashMap<>();

    private GatewayBuilder builder;
    private InProcessGateway gateway;
    private EnrollingGateway admin;
    private String namespace;
    private long incarnations;

    @TempDir
    private Path dir;

    /** A node whose every certificate is checked against those of the id's previous holder. */
    private final class Machine {
        private final EnrollmentClient key = new EnrollmentClient(namespace);
        private Reply credentials;
        private int id;
        private long incarnation;

        Machine(JoinToken token, String name) throws Exception {
            accept(key.named(name).enroll(gateway, token));
        }

        private void accept(Reply reply) throws Exception {
            credentials = reply;
            id = IdentityName.parse(reply.identity()).nodeId().orElseThrow();
            Machine previous = holders.put(id, this);
            if (previous != null && previous != this) {
                assertThat(previous.credentials.certificate().getNotAfter().toInstant())
                        .as("the expiry of the previous certificate of node %d", id)
                        .isBefore(clock.instant());
            }
        }

        Machine renew() throws Exception {
            accept(key.renew(gateway, "node/" + id));
            return this;
        }

        Machine register() throws Exception {
            incarnation = ++incarnations;
            try (MemberChannel channel = credentials.connect(gateway)) {
                NodeCalls.register(channel, id, incarnation);
            }
            return this;
        }

        void leave() throws Exception {
            try (MemberChannel channel = credentials.connect(gateway)) {
                NodeCalls.stub(channel)
                        .removeNode(RemoveNodeRequest.newBuilder()
                                .setNodeId(id)
                                .setIncarnation(incarnation)
                                .build());
            }
        }
    }

    @BeforeEach
    void configure() {
        builder = GatewayBuilder.in(dir)
                .clock(clock)
                .options("--store", "sqlite", "--quota-nodes=20", AdminCli.TOKEN_OPTION);
    }

    private void start() throws Exception {
        admin = EnrollingGateway.start(builder);
        gateway = admin.gateway();
        if (namespace == null) {
            namespace = admin.newNamespace();
        }
    }

    @AfterEach
    void stop() {
        admin.close();
    }

    private JoinToken token(String ids, boolean ephemeral) throws Exception {
        return admin.token(
                namespace,
                new JoinTokenOptions(null, NodeIdRange.parse(ids), 10_000, Duration.ofDays(366), ephemeral, ""));
    }

    /** Lets time pass in one step, which does not count against leases (T4), as if the live nodes sent heartbeats. */
    private void pass(int minutes) {
        gateway.maintainEnrollment();
        clock.jump(Duration.ofMinutes(minutes));
        gateway.elapse(Duration.ZERO);
        gateway.maintainEnrollment();
    }

    private void expireLeases() {
        gateway.maintainEnrollment();
        gateway.elapse(Duration.ofMinutes(6));
    }

    private List<Integer> enrolled() {
        return new IdentityFacade(admin.admin())
                .all(namespace).stream()
                        .map(identity -> identity.name().nodeId().orElseThrow())
                        .toList();
    }

    private void assertNoFreeId(JoinToken token, String message) throws Exception {
        Reply reply = new EnrollmentClient(namespace).enroll(gateway, token);
        assertThat(reply.error()).isEqualTo("no_free_node_id");
        assertThat(reply.message()).contains(message);
    }

    private ApiClient api() throws Exception {
        return new ApiClient(ConsoleHttp.client(gateway), gateway.consoleUrl(), AdminCli.TOKEN.secret());
    }

    @Test
    void e6_anId_isReusedOnlyWhenItsNodeIsGoneAndItsLastCertificateHasExpired() throws Exception {
        start();
        JoinToken token = token("1-4", true);
        Machine leaving = new Machine(token, "leaving").register();
        new Machine(token, "staying").register();
        new Machine(token("1-4", true), "stolen");
        admin.revoke(namespace, IdentityName.node(3));
        new Machine(token("1-4", false), "permanent");
        pass(30);
        leaving.renew().leave();

        pass(50);
        assertNoFreeId(token("1-4", true), "are taken");
        assertNoFreeId(admin.token(namespace, "node/1"), "belongs to an ephemeral node");

        pass(11);
        assertThat(enrolled()).containsExactly(2, 3, 4);
        assertThat(leaving.key.renew(gateway, "node/1").error()).isEqualTo("not_enrolled");
        assertThat(new Machine(token, "next").id).isEqualTo(1);
        assertNoFreeId(token, "are taken");
        assertThat(api().ok("GET /audit?namespace=" + namespace).toString())
                .contains(
                        "node 1 (leaving) enrolled",
                        "node 1 (leaving) was removed automatically",
                        "node 2 (staying) registered",
                        "node 1 was deregistered");
    }

    @Test
    void e6_aClusterThatCannotReachTheGateway_keepsItsIdentities() throws Exception {
        start();
        JoinToken token = token("1-9", true);
        List<Machine> cluster = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            cluster.add(new Machine(token, "web-" + id).register());
        }
        expireLeases();
        assertThat(api().ok("GET /namespaces/" + namespace).toString())
                .contains("nodes 1 (web-1), 2 (web-2) and 3 (web-3) stopped sending heartbeats");
        pass(24 * 60);
        Reply earlierHolder = new EnrollmentClient(namespace).enrollAs(gateway, token, "node/1");
        assertThat(earlierHolder.error()).isEqualTo("identity_in_use");
        new Machine(token, "newcomer").register();
        pass(24 * 60);
        assertThat(enrolled()).containsExactly(1, 2, 3, 4);

        cluster.get(0).renew().register();
        pass(1);
        cluster.get(1).renew().register();
        pass(2);
        assertThat(enrolled()).as("once the cluster is back without node 3").containsExactly(1, 2, 4);
    }

    @Test
    @Tag("e2e")
    void e6_afterARestartOrARestore_nodesHaveTimeToReturn() throws Exception {
        start();
        JoinToken token = token("1-1", true);
        Machine machine = new Machine(token, "web");
        String backup = dir.resolve("backup.zip").toString();
        BackupCommands.run(0, builder, "backup", backup);
        stop();
        clock.jump(Duration.ofHours(5));
        start();
        pass(1);
        assertNoFreeId(token, "are taken");
        machine.renew();

        stop();
        Files.move(dir.resolve("data"), dir.resolve("old-data"));
        try (Backups backups = Backups.of(dir.resolve("data"), clock, new SecureRandom())) {
            backups.restore(Path.of(backup), new EnrollmentRestore(null, true));
        }
        start();
        pass(50);
        assertNoFreeId(token, "are taken");
        pass(11);
        assertThat(enrolled()).isEmpty();
    }

    @Test
    @Tag("long")
    void e6_aRenewalAtALostGateway_andAnOutageOfTheStore_keepTheId() throws Exception {
        FakeFreshness freshness = new FakeFreshness();
        String lease = "--cluster-lease-ttl=60s";
        builder = GatewayBuilder.in(dir).onEtcd().clock(clock).options(lease);
        start();
        JoinToken token = token("1-1", true);
        try (InProcessGateway owner = gateway) {
            Machine machine = new Machine(token, "web");
            builder = GatewayBuilder.in(dir.resolve("b"))
                    .onEtcd()
                    .certs(owner.certs())
                    .clock(clock)
                    .options(lease)
                    .wrapStore(store -> new ForwardingStore(store) {
                        @Override
                        public Freshness freshness() {
                            return freshness;
                        }
                    });
            start();
            clock.stepWallClock(Duration.ofMinutes(30));
            machine.accept(machine.key.renew(owner, "node/1"));
        }
        await().until(() -> gateway.ownedSlots() == RunningGateway.SLOTS);
        clock.stepWallClock(Duration.ofMinutes(45));
        pass(3);
        assertNoFreeId(token, "are taken");

        freshness.age = Duration.ofMinutes(1);
        clock.stepWallClock(Duration.ofHours(1));
        assertThat(holders.get(1).key.renew(gateway, "node/1").error()).isEqualTo("unavailable");
        gateway.maintainEnrollment();
        freshness.age = Duration.ZERO;
        assertNoFreeId(token, "are taken");

        pass(3);
        await().until(() -> enrolled().isEmpty());
    }

    @Test
    void e6_expiredIdentities_doNotBlockARange_butRevokedOnesDo() throws Exception {
        start();
        new Machine(token("1-3", false), "stolen");
        admin.revoke(namespace, IdentityName.node(1));
        new Machine(token("1-3", false), "retired");
        new Machine(token("1-3", true), "crashed").register();
        expireLeases();
        pass(60);
        assertThat(enrolled()).containsExactly(1, 2, 3);
        assertThat(new Machine(token("1-3", true), "crashed-too").register().id).isEqualTo(3);
        assertThatThrownBy(() -> token("1-2", false)).hasMessageContaining("are taken");

        expireLeases();
        pass(32 * 24 * 60);
        assertThat(enrolled()).containsExactly(1, 2);
        JoinToken token = token("1-2", false);
        assertThat(new Machine(token, "new").id).isEqualTo(2);
        assertNoFreeId(token, "are taken");
    }

    @Test
    @Tag("long")
    void e6_aFullNamespace_isShownAsFull_untilItsIdentitiesExpire() throws Exception {
        start();
        JoinToken token = token("1-9999", false);
        for (int i = 0; i < 1_020; i++) {
            clock.jump(Duration.ofSeconds(1));
            new Machine(token, "old");
        }
        assertNoFreeId(token, "its limit of 1020");
        ConsoleHttp console = new ConsoleHttp(gateway);
        console.signIn("admin", gateway.consolePassword());
        console.changePassword(gateway.consolePassword(), ConsoleHttp.PASSWORD);
        assertThat(console.page("/namespaces/" + namespace))
                .contains("1 nearly full")
                .doesNotContain("within limits");

        pass(32 * 24 * 60);
        new Machine(token, "new");
        assertThat(enrolled()).hasSize(1_020).doesNotContain(1);
        assertThat(api().ok("GET /namespaces/" + namespace + "/quotas").toString())
                .contains("\"used\":1,\"value\":1020");
    }

    /** Most machines of each batch crash together, which is the case in which identities stay the longest. */
    @Test
    @Tag("long")
    void e6_threeThousandMachines_passThroughAQuotaOfTwenty() throws Exception {
        start();
        JoinToken token = token("1-9999", true);
        for (int batch = 0; batch < 150; batch++) {
            List<Machine> machines = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                machines.add(new Machine(token, "runner-" + batch + "-" + i).register());
            }
            pass(20);
            machines.get(0).renew().leave();
            machines.get(1).renew();
            machines.get(2).leave();
            expireLeases();
            assertThat(storedRecords())
                    .as("an identity and a key for each of five batches")
                    .isBetween(40, 200);
        }
        assertThat(holders.keySet()).allMatch(id -> id <= 100);
        pass(32 * 24 * 60);
        assertThat(storedRecords()).isZero();
    }

    private int storedRecords() throws Exception {
        try (Connection database = DriverManager.getConnection(
                        "jdbc:sqlite:" + gateway.dataDir().resolve("registry.db"));
                Statement statement = database.createStatement();
                ResultSet count = statement.executeQuery("SELECT count(*) FROM record WHERE kind LIKE 'ENROLLED%'")) {
            return count.getInt(1);
        }
    }

    @Test
    void e6_aMemberWithADisk_refusesAnEphemeralIdentity() throws Exception {
        start();
        AdminCli cli = AdminCli.at(gateway);
        String create = "join-token create " + namespace + " --ephemeral ";
        String token = cli.ok(create + "--description runners").out().strip();
        assertThat(cli.ok("join-token list " + namespace).out()).contains("ephemeral", "runners");
        assertThat(cli.run(create + "--node-id 1").err()).contains("only nodes with free ids");
        assertThat(cli.run(create + "--description " + "d".repeat(201)).err()).contains("invalid description");
        assertThat(cli.run(create + "--description a\tb").err()).contains("invalid description");

        NodeDescription node = NodeDescription.of("10.0.0.1", 5000);
        SessionListener listener = new SessionListener() {};
        try (GatewayClient ephemeral = client(token, "a");
                GatewayClient permanent = client(token("1-9", false).format(), "b")) {
            assertThatThrownBy(() -> ephemeral.join(node, EpochFile.in(dir), listener))
                    .hasMessageContaining("node 1 is ephemeral");
            ephemeral.join(node).close();
            permanent.join(node, EpochFile.in(dir), listener).close();
        }
    }

    private GatewayClient client(String token, String directory) {
        return GatewayClient.builder()
                .enroll(token, dir.resolve(directory))
                .deadline(JvmSetup.TIMEOUT)
                .build();
    }
}
