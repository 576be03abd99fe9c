package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Recovers a real Galera cluster on each push; {@link GaleraRecoveryIT} has the further cases. The members use loopback
 * addresses, because a new network interface would make the browser tests fail.
 */
@Tag("e2e")
@Timeout(900)
class GaleraCrashIT {
    @Test
    void s2_whenAllAreKilled_theClusterReturnsWithAllWrites(@TempDir Path dir) throws Exception {
        Machine.requireIsolation();
        try (ServerCluster cluster = ServerCluster.onLoopback(StockServer.GALERA, dir)) {
            // The recipe names the peers without a port, so all members must replicate at the same one.
            int replicationPort = TestPorts.reserve();
            for (Machine machine : cluster.machines) {
                configure(machine, replicationPort);
            }
            cluster.form();

            // Node 1 misses a write. It would win a tie, so the write survives only if the recovery compares the
            // positions.
            cluster.machine(1).kill();
            cluster.write(cluster.machine(3));
            cluster.killAll();
            cluster.startAll();

            cluster.assertReady("all were killed");
            assertThat(cluster.machines)
                    .filteredOn(machine -> machine.log().contains("in the role recover"))
                    .extracting(machine -> machine.id)
                    .singleElement()
                    .isIn(2, 3);
        }
    }

    /** Avoids the default ports, and shrinks the files that a member allocates and transfers. */
    private static void configure(Machine machine, int replicationPort) throws IOException {
        String settings = """
                [mysqld]
                wsrep_provider_options="base_port=%s;ist.recv_addr=%s;gcache.size=4M"
                wsrep_sst_receive_address=%s
                innodb_log_file_size=4M
                """.formatted(replicationPort, reserveAddress(machine), reserveAddress(machine));
        Files.writeString(machine.home.resolve("my.cnf"), settings, StandardOpenOption.APPEND);
    }

    private static String reserveAddress(Machine machine) {
        return machine.address() + ":" + TestPorts.reserve();
    }
}
