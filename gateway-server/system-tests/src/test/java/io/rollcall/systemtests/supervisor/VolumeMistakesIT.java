package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.GatewayClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts real Galera servers with volumes and peers that are not what they claim to be. */
@Tag("long")
@Timeout(1800)
class VolumeMistakesIT {
    private ServerCluster cluster;

    @BeforeEach
    void form(@TempDir Path dir) throws Exception {
        cluster = ServerCluster.inNetwork(StockServer.GALERA, dir);
        cluster.form();
    }

    @AfterEach
    void close() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void s3_snapshotsThatStartOnOtherMachines_doNotDisturbTheOriginals() throws Exception {
        List<Machine> copies = new ArrayList<>();
        for (Machine original : cluster.machines) {
            Machine copy = cluster.addSpareMachine(original.id);
            original.snapshotTo(copy);
            copies.add(copy);
            cluster.assertReady("a snapshot");
        }

        for (Machine copy : copies) {
            copy.start();
        }

        copies.forEach(copy -> copy.assertRefusedWith("this volume is a copy"));
        cluster.assertReady("a restore drill");
        cluster.killAll();
        copies.get(0).start();
        copies.get(0).assertRefusedWith("this volume is a copy");
    }

    @Test
    void s3_theMostAdvancedMember_withoutItsData_blocksTheRecoveryUntilThatIsMounted() throws Exception {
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
    void s3_aReplacedMachine_isRefused_andRemembersThatWithoutTheGateway() throws Exception {
        Machine old = cluster.addSpareMachine(3);
        cluster.machine(3).kill();
        cluster.machine(3).snapshotTo(old);
        cluster.loseDisk(cluster.machine(3));
        cluster.machine(3).start();
        cluster.assertReady("a replacement");

        old.start();
        old.assertRefusedWith("key was replaced or revoked");
        cluster.stopGateway();
        old.start();
        old.assertRefusedWith("key was replaced or revoked");

        cluster.startGateway();
        cluster.assertOneCluster("the old machine's return");
    }

    @Test
    void s3_aReadyServerOutsideTheMembers_isNoPeerAfterAFullStop() throws Exception {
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
    }
}
