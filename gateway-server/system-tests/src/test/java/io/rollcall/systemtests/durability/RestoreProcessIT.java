package io.rollcall.systemtests.durability;

import static io.rollcall.systemtests.harness.BackupCommands.run;
import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.store.sqlite.SqliteStore;
import io.rollcall.server.store.testing.ScriptedNamespace;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what only a real {@code rollcall-gateway} process shows about backups: kill -9, pipes and terminals. */
@Tag("e2e")
class RestoreProcessIT {
    private static final String PROGRAM =
            Checkout.path("scripts/rollcall-gateway").toString();

    private static final List<String> ETCD_STEPS = List.of("EtcdRestore.commit#2", "EtcdRestore.commit#3");
    private static final List<String> SQLITE_STEPS = List.of(
            "DurableFiles.forceParentDirectory#1",
            "SqliteRecordStore.put#1",
            "DatabaseFile.mark#1",
            "Sqlite.switchToWal#1",
            "DurableFiles.replace#1");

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

    private GatewayBuilder gateway(String name, String store) {
        GatewayBuilder builder = GatewayBuilder.in(dir.resolve(name)).nodes(List.of(NodeRange.parse("alpha:1-1")));
        return store.equals("etcd") ? builder.onEtcd() : builder.options("--store", store);
    }

    /** Kills a command just before the given call, such as "EtcdRestore.commit#2" for the method's second call. */
    private void killBefore(String step, GatewayBuilder gateway, String command, Path file) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(command, file.toString()));
        arguments.addAll(gateway.arguments());
        Breakpoint.killAt(step, arguments, dir);
    }

    /** The steps depend only on the target, because both stores write the same format. */
    @ParameterizedTest
    @CsvSource({"sqlite,etcd", "etcd,sqlite"})
    void d3_aRestoreThatIsKilledAtEachStep_keepsGatewaysOut_untilItIsRepeated(String from, String to) throws Exception {
        GatewayBuilder source = gateway("source", from);
        // A large namespace gives a restore into etcd a second batch.
        try (SqliteStore store = SqliteStore.open(dir, new SecureRandom())) {
            ScriptedNamespace large = new ScriptedNamespace("large");
            IntStream.rangeClosed(1, 120).forEach(id -> large.register(id, id));
            store.commit(List.of(large.take()));
        }
        String seed = dir.resolve("seed.zip").toString();
        run(0, Stream.of("backup", "--data-dir", dir.toString(), seed));
        // This form lets the first gateway apply alpha, which the seed lacks.
        run(0, Stream.concat(Stream.of("restore", seed), source.arguments().stream()));
        String metricsToken = use(source, 1);
        Path backup = dir.resolve("backup.zip");
        run(0, source, "backup", backup.toString());

        // Each attempt begins with the remains of the previous one.
        GatewayBuilder target = gateway("target", to);
        for (String step : to.equals("etcd") ? ETCD_STEPS : SQLITE_STEPS) {
            killBefore(step, target, "restore", backup);
            assertThatThrownBy(() -> target.start().close(), step).hasMessageContaining("has not finished");
        }
        killBefore(
                to.equals("etcd") ? "Backups.describeRestore#1" : "DurableFiles.forceParentDirectory#2",
                target,
                "restore",
                backup);
        assertThat(run(to.equals("etcd") ? 1 : 0, target, "restore", backup.toString()))
                .contains(to.equals("etcd") ? "already has data" : "The previous store and its audit log are now in");
        assertHasTheSourceState(target, metricsToken);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sqlite", "etcd"})
    void aBackupThatIsKilled_leavesNoFile_andCanBeRepeated(String store) throws Exception {
        GatewayBuilder source = gateway("source", store);
        String metricsToken = use(source, 1);
        Path backup = dir.resolve("backup.zip");
        for (String step : List.of("SqliteRecordStore.put#1", "DurableFiles.replace#1")) {
            killBefore(step, source, "backup", backup);
            assertThat(backup).doesNotExist();
        }
        run(0, source, "backup", backup.toString());
        GatewayBuilder target = gateway("target", "sqlite");
        run(0, target, "restore", backup.toString());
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
