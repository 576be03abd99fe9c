package io.rollcall.systemtests.durability;

import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rollcall.server.store.etcd.EtcdClient;
import io.rollcall.server.store.etcd.EtcdRegistry;
import io.rollcall.server.store.etcd.StoreInternals;
import io.rollcall.server.store.sqlite.Queries;
import io.rollcall.server.store.sqlite.SqliteStore;
import io.rollcall.server.store.testing.ScriptedNamespace;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.Script;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what only a real {@code rollcall-gateway} process shows about backups: kill -9, pipes and terminals. */
@Tag("long")
class RestoreProcessIT {
    private static final String PROGRAM =
            Checkout.path("scripts/rollcall-gateway").toString();

    @TempDir
    private Path dir;

    /** Runs a gateway that registers one node, and returns its metrics token. */
    private static String use(GatewayBuilder builder, int id) throws Exception {
        try (InProcessGateway gateway = builder.start();
                MemberChannel channel = node(gateway, id)) {
            register(channel, id, id);
            return Files.readString(gateway.dataDir().resolve("metrics-token"));
        }
    }

    private GatewayBuilder source() {
        return GatewayBuilder.in(dir.resolve("source")).options("--store", "sqlite");
    }

    private Path backUpSource() throws Exception {
        Path backup = dir.resolve("backup.zip");
        Script.output("rollcall-gateway backup", "--data-dir", dir.resolve("source/data"), backup);
        return backup;
    }

    private static ChildProcess startRestore(GatewayBuilder target, Path backup) {
        return new GatewayJvm()
                .command(
                        Stream.concat(Stream.of("restore", "--replace", backup.toString()), target.arguments().stream())
                                .toArray(String[]::new));
    }

    private void assertHasTheSourceState(GatewayBuilder target, String metricsToken) throws Exception {
        try (InProcessGateway gateway = target.start();
                MemberChannel channel = node(gateway, 1)) {
            assertThat(listed(channel)).containsExactly(1);
            assertThat(gateway.dataDir().resolve("metrics-token")).hasContent(metricsToken);
            String password = Files.readString(dir.resolve("source/data/console-admin-password"));
            assertThat(new ConsoleHttp(gateway).signIn("admin", password.strip()))
                    .isEqualTo(303);
            assertThat(new AuditLines(gateway.dataDir()).of("restored")).hasSize(1);
        }
    }

    @Test
    void d3_aRestoreThatIsKilledBetweenTheTwoDatabases_isCompletedByTheGateway() throws Exception {
        String metricsToken = use(source(), 1);
        GatewayBuilder target = GatewayBuilder.in(dir.resolve("target")).options("--store", "sqlite");
        use(target, 2);
        Path data = dir.resolve("target/data");
        // The write lock stops the restore after it has replaced the registry.
        try (Connection console = DriverManager.getConnection("jdbc:sqlite:" + data.resolve("console.db"))) {
            Queries.execute(console, "BEGIN IMMEDIATE");
            try (ChildProcess restore = startRestore(target, backUpSource())) {
                await().until(() -> !new AuditLines(data).of("restored").isEmpty());
                restore.kill();
                assertThat(restore.exitCode()).isNotZero();
            }
        }
        assertThat(data.resolve("restore.json")).exists();
        assertHasTheSourceState(target, metricsToken);
    }

    @Test
    void d3_aRestoreThatIsKilledAfterItsCommitInEtcd_isCompletedByTheGateway() throws Exception {
        String metricsToken = use(source(), 1);
        // A large namespace gives the restore many batches to apply after its commit.
        try (SqliteStore store = SqliteStore.open(dir.resolve("source/data"), new SecureRandom())) {
            ScriptedNamespace large = new ScriptedNamespace("large");
            IntStream.rangeClosed(1, 20_000).forEach(id -> large.register(id, id));
            store.commit(List.of(large.take()));
        }
        String prefix = "/" + UUID.randomUUID() + "/";
        GatewayBuilder target =
                GatewayBuilder.in(dir.resolve("target")).onEtcd().options("--etcd-prefix", prefix);
        use(target, 2);
        try (EtcdClient etcd = StoreInternals.client(SharedEtcd.get());
                ChildProcess restore = startRestore(target, backUpSource())) {
            EtcdRegistry registry = new EtcdRegistry(etcd, prefix);
            await().pollInterval(Duration.ofMillis(10))
                    .until(() -> registry.id().isEmpty());
            restore.kill();
            assertThat(restore.exitCode()).isNotZero();
            assertThatThrownBy(registry::read).hasMessageContaining("has not finished");
        }
        assertHasTheSourceState(target, metricsToken);
    }

    @Test
    void aBackup_canBePipedIntoARestore_butAFailedWriteIsReported() throws Exception {
        String metricsToken = use(source(), 1);
        assertThat(shell(0, "\"$0\" backup --data-dir source/data - | \"$0\" restore --data-dir target/data -"))
                .contains("Backup written to standard output", "Restored the backup");
        assertHasTheSourceState(GatewayBuilder.in(dir.resolve("target")).options("--store", "sqlite"), metricsToken);

        assumeTrue(Files.exists(Path.of("/dev/full")));
        assertThat(shell(1, "\"$0\" backup --data-dir source/data - > /dev/full"))
                .contains("No backup was made");
    }

    @Test
    void aTerminal_isRefused() throws Exception {
        String inTerminal = Tool.PYTHON.path() + " -c 'import pty, sys; pty.spawn(sys.argv[1:])' \"$0\" ";
        assertThat(shell(0, inTerminal + "backup - < /dev/null")).contains("standard output is a terminal");
        assertThat(shell(0, inTerminal + "restore - < /dev/null")).contains("standard input is a terminal");
    }

    /** Runs a script in the test's directory. The script's {@code $0} is the program. */
    private String shell(int exitCode, String script) throws Exception {
        List<String> command = List.of("bash", "-o", "pipefail", "-c", "cd \"$1\"; " + script, PROGRAM, dir.toString());
        try (ChildProcess shell = ChildProcess.command(command, Map.of("ROLLCALL_SKIP_BUILD", "true"))) {
            assertThat(shell.exitCode()).as("%s", shell.lines()).isEqualTo(exitCode);
            return String.join("\n", shell.lines());
        }
    }
}
