package io.rollcall.systemtests.durability;

import static io.rollcall.systemtests.harness.BackupCommands.run;
import static io.rollcall.systemtests.harness.NodeCalls.heartbeat;
import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static io.rollcall.systemtests.harness.NodeCalls.stub;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.hash.Hashing;
import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.store.audit.AuditSource;
import io.rollcall.server.testing.TestNodePort;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.MemberNode;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.TenantFiles;
import io.rollcall.v1.GetNodesRequest;
import java.io.ByteArrayOutputStream;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Backs up a running gateway, restores the backup, and uses every restored part through a new gateway. */
class BackupIT {
    @TempDir
    private Path dir;

    private final String newPrefix = "--etcd-prefix=/" + UUID.randomUUID() + "/";
    private String cookie = "";
    private String apiToken = "";
    private String metricsToken = "";

    @Test
    void sqliteToSqlite() throws Exception {
        backUpAndRestore("sqlite", "sqlite");
    }

    @Tag("e2e")
    @ParameterizedTest
    @CsvSource({"sqlite,etcd", "etcd,sqlite", "etcd,etcd"})
    void withEtcd(String from, String to) throws Exception {
        backUpAndRestore(from, to);
    }

    @Test
    @Tag("e2e")
    void aDirectoryThatMovesToEtcd_keepsItsOldAuditLog_andAChangeOfThePrefixIsLogged() throws Exception {
        String backup = dir.resolve("backup.zip").toString();
        try (InProcessGateway gateway = gateway("a", "sqlite").start()) {
            ConsoleHttp admin = new ConsoleHttp(gateway);
            configure(gateway, admin);
            run(0, gateway("a", "sqlite"), "backup", backup);
            block(gateway, admin, 5);
        }

        assertThat(run(0, gateway("a", "etcd"), "restore", backup)).contains("OLD_DATA_DIR/registry.db");
        try (InProcessGateway gateway = gateway("a", "etcd").start()) {
            assertThat(gateway.log()).noneMatch(line -> line.contains("check etcd-prefix"));
            ByteArrayOutputStream old = new ByteArrayOutputStream();
            new AuditSource(dir.resolve("a/data/registry.db")).export("", Instant.EPOCH, old);
            assertThat(old.toString(StandardCharsets.UTF_8)).contains("alpha/node/5");
        }

        GatewayBuilder moved = gateway("a", "etcd").options(newPrefix);
        run(0, moved, "restore", backup);
        try (InProcessGateway gateway = moved.start()) {
            assertThat(gateway.log()).anyMatch(line -> line.contains("check etcd-prefix"));
        }
    }

    private GatewayBuilder emptyTarget(String store) {
        GatewayBuilder target = gateway("b", store).certs(DevCerts.in(dir.resolve("a/certs")));
        return store.equals("etcd") ? target.options(newPrefix) : target;
    }

    private GatewayBuilder gateway(String name, String store) {
        GatewayBuilder builder = GatewayBuilder.in(dir.resolve(name)).options("--node-timeout=1d");
        return store.equals("etcd")
                ? builder.onEtcd().options("--cluster-lease-ttl=60s")
                : builder.options("--store", store);
    }

    private void backUpAndRestore(String from, String to) throws Exception {
        DevCerts certs = DevCerts.in(dir.resolve("a/certs"));
        certs.issue(NodeRange.of("alpha", 1, 5));
        String text = Files.readString(certs.configuration()).replace("  alpha:\n", "  alpha:\n    quota-nodes: 2\n");
        String withQuota = "--config=" + Files.writeString(certs.dir().resolve("quota.yaml"), text);
        GatewayBuilder source = gateway("a", from).certs(certs).options(withQuota);
        // If either store is etcd, the trust and the quota must come from the backup.
        boolean staysImported = from.equals("sqlite") && to.equals("sqlite");
        GatewayBuilder target = emptyTarget(to).options(staysImported ? withQuota : TenantFiles.importNothing(certs));
        Path backup = dir.resolve("backup.zip");
        String registry;
        try (InProcessGateway gateway = source.start();
                MemberChannel early = nodeZero(gateway);
                MemberChannel late = node(gateway, 2)) {
            registry = registryId(early);
            register(early, 0, 11);
            ConsoleHttp admin = new ConsoleHttp(gateway);
            configure(gateway, admin);
            assertThat(run(0, source, "backup", backup.toString())).contains("1 node, 1 account, 1 API token");
            register(late, 2, 22);
            block(gateway, admin, 5);
            assertThat(run(1, source, "restore", backup.toString()))
                    .startsWith("Nothing was restored:")
                    .contains("stop the gateway");
        }
        if (from.equals("etcd")) {
            assertThat(run(1, source, "restore", backup.toString())).contains("already has data");
        }

        String report = run(0, target, "restore", backup.toString());
        Matcher since =
                Pattern.compile("audit export OLD_DATA_DIR --since (\\S+)").matcher(report);
        assertThat(since.find()).as(report).isTrue();
        assertThat(report).contains("Everything after " + since.group(1) + " is undone");
        ByteArrayOutputStream undone = new ByteArrayOutputStream();
        new AuditSource(dir.resolve("a/data")).export("", Instant.parse(since.group(1)), undone);
        assertThat(undone.toString(StandardCharsets.UTF_8))
                .as("the later block")
                .contains("alpha/node/5");

        try (InProcessGateway gateway = target.start();
                MemberChannel early = nodeZero(gateway);
                MemberChannel late = node(gateway, 2)) {
            assertThat(registryId(early)).isNotEqualTo(registry);
            assertThat(heartbeat(early, 0, 11).getStatus()).isEqualTo("acknowledged");
            assertThat(heartbeat(late, 2, 22).getStatus()).isEqualTo("not_found");
            assertThat(register(late, 2, 22).getStatus()).isEqualTo("registered");
            assertBlockAndQuotaAreEnforced(gateway);
            assertConsoleIsRestored(gateway);
            AuditLines log = new AuditLines(gateway.dataDir());
            assertThat(log.of("restored"))
                    .singleElement()
                    .satisfies(record -> assertThat(record.path("backup_sha256").asString())
                            .isEqualTo(Hashing.sha256()
                                    .hashBytes(Files.readAllBytes(backup))
                                    .toString()));
            assertThat(log.of("chain-broken")).isEmpty();
        }
        verifyAuditLogs(dir.resolve("a/data").toString(), dir.resolve("b/data").toString());
    }

    private static MemberChannel nodeZero(RunningGateway gateway) throws Exception {
        DevNamespace alpha = gateway.certs().namespace("alpha");
        return new MemberChannel(gateway, alpha.mint(alpha.nodeSpec(0)));
    }

    private void configure(RunningGateway gateway, ConsoleHttp admin) throws Exception {
        assertThat(admin.signIn("admin", gateway.consolePassword())).isEqualTo(303);
        cookie = admin.cookie();
        apiToken = admin.addToken("job");
        metricsToken =
                Files.readString(gateway.dataDir().resolve("metrics-token")).strip();
        block(gateway, admin, 4);
    }

    private static void block(RunningGateway gateway, ConsoleHttp admin, int node) throws Exception {
        var certificate =
                gateway.certs().namespace("alpha").node(node).credential().certificate();
        Map<String, String> form = Map.of(
                "member",
                "alpha/node/" + node,
                "serial",
                certificate.getSerialNumber().toString(16),
                "reason",
                "a test");
        assertThat(admin.submit("/certificates/block", form).statusCode()).isEqualTo(303);
    }

    private static void assertBlockAndQuotaAreEnforced(RunningGateway gateway) throws Exception {
        try (MemberChannel blocked = node(gateway, 4);
                MemberChannel blockedAfterTheBackup = node(gateway, 5)) {
            assertThatThrownBy(() -> listed(blocked)).isInstanceOf(StatusRuntimeException.class);
            assertThat(listed(blockedAfterTheBackup)).containsExactly(0, 2);
            assertThatThrownBy(() -> register(blockedAfterTheBackup, 5, 55))
                    .isInstanceOfSatisfying(
                            StatusRuntimeException.class,
                            refused -> assertThat(TestNodePort.reason(refused)).isEqualTo("TOO_MANY_NODES"));
        }
    }

    private void assertConsoleIsRestored(RunningGateway gateway) throws Exception {
        ConsoleHttp console = new ConsoleHttp(gateway);
        Map<String, String> tokens = Map.of("/api/v1/namespaces", apiToken, "/metrics", metricsToken);
        for (Map.Entry<String, String> token : tokens.entrySet()) {
            assertThat(console.get(
                                    token.getKey(),
                                    BodyHandlers.discarding(),
                                    "Authorization",
                                    "Bearer " + token.getValue())
                            .statusCode())
                    .as(token.getKey())
                    .isEqualTo(200);
        }
        console.setCookie(cookie);
        assertThat(console.get("/account", BodyHandlers.discarding(), "Accept", "text/html")
                        .statusCode())
                .as("a session from before the restore")
                .isEqualTo(303);
        assertThat(console.signIn("admin", ConsoleHttp.PASSWORD)).isEqualTo(303);
        assertThat(console.page("/events")).containsPattern("A backup from \\S+ was restored at \\S+ by");
    }

    /** Uses the Java client, which must recover automatically. */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({"sqlite,sqlite", "sqlite,etcd", "etcd,etcd", "etcd,sqlite"})
    void runningNodes_keepTheirSessions_orRegisterAgain(String from, String to) throws Exception {
        String[] interval = {"--heartbeat-interval=200ms", "--cluster-lease-ttl=5s"};
        GatewayBuilder source = gateway("a", from).options(interval);
        String backup = dir.resolve("backup.zip").toString();
        try (InProcessGateway before = source.start();
                MemberNode early = member(before, 1)) {
            run(0, source, "backup", backup);
            try (MemberNode late = member(before, 2)) {
                before.shutDown();
                GatewayBuilder target = emptyTarget(to).options(interval).port(before.port());
                run(0, target, "restore", backup);
                try (InProcessGateway after = target.start();
                        MemberChannel observer = node(after, 3)) {
                    await().until(() -> late.registrations().size() == 2);
                    double restored = lastSeenOfFirstNode(observer);
                    await("a heartbeat").until(() -> lastSeenOfFirstNode(observer) > restored);
                    assertThat(early.registrations()).hasSize(1);
                }
            }
        }
    }

    private static double lastSeenOfFirstNode(MemberChannel observer) {
        return stub(observer)
                .getNodes(GetNodesRequest.getDefaultInstance())
                .getNodes(0)
                .getLastSeen();
    }

    private static MemberNode member(RunningGateway gateway, int id) {
        return new MemberNode(
                List.of(gateway.target()), gateway.certs().namespace("alpha").nodeDirectory(id));
    }

    @Test
    @Tag("e2e")
    void inAGatewayCluster_allGatewaysAcceptAndRecordTheRestore_andTheirLogsVerify() throws Exception {
        GatewayBuilder first = gateway("a", "etcd");
        GatewayBuilder second = gateway("b", "etcd").certs(DevCerts.in(dir.resolve("a/certs")));
        String backup = dir.resolve("backup.zip").toString();
        try (InProcessGateway owner = first.start();
                MemberChannel node1 = node(owner, 1)) {
            register(node1, 1, 11);
            run(0, first, "backup", backup);
            assertThat(run(1, second, "restore", backup)).contains("already has data");
        }
        try (InProcessGateway owner = second.start();
                MemberChannel node2 = node(owner, 2)) {
            register(node2, 2, 22);
        }
        first.options(newPrefix);
        second.options(newPrefix);
        run(0, first, "restore", backup);

        for (GatewayBuilder builder : List.of(second, first, second)) {
            try (InProcessGateway owner = builder.start();
                    MemberChannel node3 = node(owner, 3)) {
                register(node3, 3, owner.port());
                assertThat(listed(node3)).containsExactly(1, 3);
                assertThat(new AuditLines(owner.dataDir()).of("restored")).hasSize(1);
            }
        }
        verifyAuditLogs(dir.resolve("a/data").toString(), dir.resolve("b/data").toString());
    }

    private static String registryId(MemberChannel channel) {
        return stub(channel).getNodes(GetNodesRequest.getDefaultInstance()).getRegistryId();
    }

    private static void verifyAuditLogs(String... dataDirs) {
        for (String dataDir : dataDirs) {
            run(0, Stream.of("audit", "verify", dataDir));
        }
    }
}
