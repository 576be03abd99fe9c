package io.rollcall.systemtests.supervisor;

import static io.rollcall.systemtests.supervisor.ServerCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rollcall.server.testing.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the recipes on the versions that {@code scripts/install-server-versions} provides, and upgrades as the guides do. */
@Tag("long")
@Timeout(1800)
class ServerUpgradeIT {
    @ParameterizedTest
    @CsvSource({"GALERA, mariadb, 10.11, 11.8", "ETCD, etcd, 3.4, 3.5", "MONGODB, mongodb, 7.0, 8.0"})
    void s1_aCluster_keepsItsWrites_whileDisksAreReplacedAndItsMembersAreUpgraded(
            StockServer server, String product, String from, String to, @TempDir Path dir) throws Exception {
        Path older = unpacked(product + "-" + from);
        Path newer = unpacked(product + "-" + to);
        ServerGuide guide = new ServerGuide(server);
        try (ServerCluster cluster = ServerCluster.inNetwork(server, dir)) {
            for (Machine machine : cluster.machines) {
                install(machine, server, older);
            }
            cluster.form();
            assertVersion(cluster, from);

            try (BackgroundWriter writer = new BackgroundWriter(cluster)) {
                replaceDisk(cluster, cluster.machine(2));
                for (Machine machine : cluster.machines) {
                    writer.awaitMoreWrites();
                    upgrade(machine, guide, newer);
                }
                if (server == StockServer.MONGODB) {
                    eventually("the new features", () -> guide.run(cluster.machine(1), guide.block("Upgrade", 1)));
                }
                replaceDisk(cluster, cluster.machine(1));
                writer.awaitMoreWrites();
            }

            cluster.assertReady("an upgrade from " + from + " to " + to);
            assertVersion(cluster, to);
            assertPositionsAfterACrash(cluster, new DisasterGuide(server));
        }
    }

    private static Path unpacked(String name) {
        Path version = Tool.UNPACKED.resolve("versions/" + name);
        assumeTrue(
                Files.exists(version.resolve("installed")), name + " is missing (see scripts/install-server-versions)");
        return version;
    }

    private static void install(Machine machine, StockServer server, Path version) throws IOException {
        machine.environment.put(
                "PATH", "%1$s/bin:%1$s/usr/bin:%1$s/usr/sbin:%2$s".formatted(version, server.searchPath()));
        if (server == StockServer.GALERA) {
            machine.environment.put("GALERA_PROVIDER", version + "/usr/lib/galera/libgalera_smm.so");
            Files.writeString(
                    machine.home.resolve("my.cnf"), "basedir=" + version + "/usr\n", StandardOpenOption.APPEND);
        }
    }

    private static void upgrade(Machine machine, ServerGuide guide, Path version) throws Exception {
        for (String line : guide.block("Upgrade", 0).lines().toList()) {
            if (line.startsWith("systemctl stop ")) {
                machine.terminate();
                assertThat(machine.awaitExit()).isZero();
            } else if (line.startsWith("apt-get install ")) {
                install(machine, guide.server(), version);
            } else if (line.startsWith("systemctl start ")) {
                machine.start();
                DisasterGuide.awaitReady(machine);
            } else {
                guide.run(machine, line);
            }
        }
    }

    private static void replaceDisk(ServerCluster cluster, Machine machine) throws Exception {
        cluster.loseDisk(machine);
        machine.start();
        DisasterGuide.awaitReady(machine);
    }

    private static void assertVersion(ServerCluster cluster, String version) throws InterruptedException {
        for (Machine machine : cluster.machines) {
            assertThat(machine.call("version")).anyMatch(line -> line.startsWith(version + "."));
        }
    }

    private static void assertPositionsAfterACrash(ServerCluster cluster, DisasterGuide runbook) throws Exception {
        cluster.machine(1).kill();
        // Write twice. etcd logs a commit only with the next write, so after a crash, its position can omit the last
        // one.
        cluster.write(cluster.machine(2));
        cluster.write(cluster.machine(2));
        cluster.killAll();

        long[] behind = runbook.position(cluster.machine(1));
        long[] ahead = runbook.position(cluster.machine(2));

        assertThat(behind[0]).isPositive();
        assertThat(Arrays.compare(behind, ahead)).isNegative();
    }
}
