package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayClient;
import io.rollcall.systemtests.harness.ChildProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Stops all members of a real Galera cluster, under the supervisor and under the convention. */
@Tag("long")
@Timeout(1800)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GaleraRecoveryIT {
    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster();

    @TempDir
    static Path dir;

    private ServerCluster cluster;

    @BeforeAll
    static void installPausingRsync() throws Exception {
        Path rsync = Files.writeString(Files.createDirectory(dir.resolve("bin")).resolve("rsync"), """
                #!/bin/sh
                case "$*" in */test) ! rm '%s/pause-transfer' 2>/dev/null || sleep 600 ;; esac
                exec /usr/bin/rsync "$@"
                """.formatted(dir));
        assertThat(rsync.toFile().setExecutable(true)).isTrue();
        // MariaDB puts /usr/bin first in the search path of its scripts.
        Files.writeString(dir.resolve("profile"), "PATH=" + rsync.getParent() + ":$PATH\n");
    }

    private void form() throws Exception {
        Files.deleteIfExists(dir.resolve("pause-transfer")); // A failed test may have left the file.
        cluster = SHARED.formed(
                StockServer.GALERA, Map.of("BASH_ENV", dir.resolve("profile").toString()));
    }

    @Test
    void s2_whenAllAreKilled_andTheFirstReturnsEmpty_noWriteIsLost() throws Exception {
        form();
        cluster.killAll();
        cluster.loseDisk(cluster.machine(1));

        cluster.machine(1).start();
        cluster.machine(1).awaitLog("waiting for node 2 to return");
        cluster.machine(2).start();
        cluster.machine(2).awaitLog("waiting for node 3 to return");
        cluster.machine(3).start();

        cluster.assertReady("the first returned empty");
    }

    /** Runs first, because an earlier scenario could leave the awaited lines in the log of node 3. */
    @Test
    @Order(1)
    void s2_aServerWithoutAQuorum_isStoppedForTheRecovery() throws Exception {
        form();
        cluster.machine(1).kill();
        cluster.machine(2).kill();
        cluster.machine(3).awaitLog("quorum lost");
        cluster.machine(1).start();
        cluster.machine(2).start();
        cluster.machine(3).awaitLog("stopping the server for a recovery");
        cluster.assertReady("a lost quorum");

        // This server waits for its old quorum, and neither accepts connections nor reacts to SIGTERM.
        cluster.stopGateway();
        cluster.killAll();
        cluster.machine(3).start();
        cluster.machine(3).awaitLog("quorum lost");
        cluster.startGateway();
        cluster.machine(1).start();
        cluster.machine(2).start();
        cluster.assertReady("one restarted without the gateway");
    }

    /** The second round interrupts a state transfer. */
    @Test
    void s2_killsUnderWrites_loseNoAcknowledgedWrite() throws Exception {
        int rounds = Boolean.getBoolean("rollcall.large") ? 10 : 3;
        long seed = Long.getLong("rollcall.seed", System.nanoTime());
        System.out.println("Seed: " + seed);
        Random random = new Random(seed);
        form();

        for (int round = 1; round <= rounds; round++) {
            List<Machine> order = new ArrayList<>(cluster.machines);
            List<ChildProcess> writers = new ArrayList<>();
            for (Machine machine : order) {
                writers.add(machine.begin("keep_writing", UUID.randomUUID().toString()));
            }
            writers.forEach(writer -> writer.awaitLine("acknowledged"));
            Collections.shuffle(order, random);
            if (round == 2) {
                beginTransferTo(order.getFirst());
            }
            for (Machine machine : order) {
                machine.kill();
                // After about six seconds, the two survivors continue, so that the first node falls behind.
                Thread.sleep(round == 2 ? 0 : random.nextInt(machine == order.getFirst() ? 12_000 : 1_000));
            }
            for (ChildProcess writer : writers) {
                writer.exitCode();
                writer.lines().stream()
                        .filter(line -> line.startsWith("acknowledged "))
                        .forEach(line -> cluster.acknowledged.add(line.split(" ", 2)[1]));
            }

            Collections.shuffle(order, random);
            for (Machine machine : order) {
                machine.start();
            }
            cluster.assertReady("kill " + round);
        }
    }

    @Test
    void s2_aPartialCopy_neverWins_evenAfterItsTransferHasFailed() throws Exception {
        form();
        Machine first = cluster.machine(1);
        beginTransferTo(first);

        cluster.machine(2).kill();
        cluster.machine(3).kill();
        // Galera's script removes this marker when it is terminated.
        first.kill();
        Files.delete(first.volume.resolve("data/sst_in_progress"));
        cluster.startAll();

        cluster.assertReady("a failed transfer");
        assertThat(first.log()).doesNotContain("in the role recover");
    }

    @Test
    void s3_theMostAdvancedMember_withoutItsData_blocksTheRecoveryUntilThatIsMounted() throws Exception {
        form();
        Machine last = cluster.machine(3);
        for (Machine machine : cluster.machines) {
            cluster.write(last);
            machine.terminate();
            machine.awaitExit();
        }
        Path data = last.volume.resolve("data");
        Path disk = Files.move(data, last.home.resolve("unmounted"));
        Files.createDirectory(data);

        cluster.startAll();

        last.assertRefusedWith("this member's data is missing");
        cluster.machine(1).awaitLog("waiting for node 3 to return");
        Files.move(disk, data, StandardCopyOption.REPLACE_EXISTING);
        last.start();
        cluster.assertReady("the data was mounted");
    }

    @Test
    void s3_aReadyServerOutsideTheMembers_isNoPeerAfterAFullStop() throws Exception {
        form();
        Machine other = cluster.addSpareMachine(1);
        other.environment.put("OTHERS", "");
        other.startByConvention();
        ServerCluster.eventually("another cluster", () -> other.call("write", "foreign"));
        cluster.stopAll();

        try (GatewayClient outsider = cluster.listOutsider(other.address())) {
            cluster.startAll();
            ServerCluster.eventually(
                    "a restart", () -> assertThat(cluster.machines).allMatch(Machine::isServing));

            assertThat(cluster.lostOn(cluster.machine(1))).isEmpty();
            assertThat(outsider.nodes().find(9)).isPresent();
        }
        cluster.assertReady("a full stop beside an outsider");
        other.kill();
    }

    @Test
    @Tag("release")
    void theConvention_erasesTheDatabase_whenAllAreKilled_andTheFirstReturnsEmpty() throws Exception {
        cluster = SHARED.unstarted(StockServer.GALERA);
        cluster.formByConvention();
        Set<String> written = Set.copyOf(cluster.acknowledged);
        cluster.killAll();
        cluster.loseDisk(cluster.machine(1));

        cluster.acknowledged.clear();
        cluster.formByConvention();

        for (Machine machine : cluster.machines) {
            assertThat(machine.call("keys")).doesNotContainAnyElementsOf(written);
        }
    }

    @Test
    @Tag("release")
    void theConvention_staysDown_whenAllAreStopped() throws Exception {
        cluster = SHARED.unstarted(StockServer.GALERA);
        cluster.formByConvention();
        cluster.stopAll();

        cluster.machines.forEach(Machine::startByConvention);

        for (Machine machine : cluster.machines) {
            machine.awaitLog("to reach primary view");
            assertThat(machine.log()).doesNotContain("ready for connections");
        }
    }

    /** Returns when the machine has its donor's position, but not the table. The donor waits until it is killed. */
    private void beginTransferTo(Machine joiner) throws Exception {
        cluster.loseDisk(joiner);
        Path pause = Files.createFile(dir.resolve("pause-transfer"));
        joiner.start();
        await().until(() -> Files.notExists(pause));
        assertThat(joiner.volume.resolve("data/sst_in_progress")).exists();
    }
}
