package io.rollcall.systemtests.supervisor;

import static io.rollcall.systemtests.supervisor.ServerCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Tool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Follows the guide's disaster procedures with real servers. */
@Tag("long")
@Timeout(1800)
class DisasterGuideIT {
    @TempDir
    Path dir;

    private ServerCluster cluster;
    private DisasterGuide guide;
    private Machine first;
    private List<Machine> others;

    private void createMachines(StockServer server) throws Exception {
        cluster = ServerCluster.inNetwork(server, dir);
        guide = new DisasterGuide(server);
        first = cluster.machine(1);
        others = cluster.machines.subList(1, 3);
    }

    @AfterEach
    void close() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"ETCD", "MONGODB"})
    void s4_aCluster_returnsAfterALostMajority_andAfterAllAddressesHaveChanged(StockServer server) throws Exception {
        createMachines(server);
        cluster.form();
        for (Machine machine : others) {
            cluster.loseDisk(machine);
        }
        for (Machine machine : others) {
            machine.start();
        }
        first.awaitLog("the server is not ready");
        assertThat(others).noneMatch(machine -> machine.log().contains("the check passed"));

        // The replacements have no data, so they can keep waiting.
        guide.stop(List.of(first));
        guide.recover(first);
        cluster.assertReady("a lost majority");
        assertRestartKeepsLaterWrites();

        cluster.killAll();
        for (Machine machine : cluster.machines) {
            cluster.move(machine);
        }
        eventually("the suspicion of all members", () -> assertThat(cluster.countReadyNodes())
                .isZero());
        guide.recover(first);
        guide.rejoin(others);
        cluster.assertReady("a change of all addresses");
    }

    @Test
    void s2_galera_needsOnlyReplacementsAfterALostMajority() throws Exception {
        createMachines(StockServer.GALERA);
        cluster.form();
        for (Machine machine : others) {
            cluster.loseDisk(machine);
        }
        for (Machine machine : others) {
            machine.start();
        }
        cluster.assertReady("a lost majority");
    }

    @ParameterizedTest
    @EnumSource
    void s4_aRestoredBackup_isNotUndoneByAnOlderMember_andSurvivesAMistakenReset(StockServer server) throws Exception {
        if (server == StockServer.GALERA) {
            assertThat(Path.of(Tool.MARIADB_BACKUP.path())).isExecutable();
        }
        createMachines(server);
        cluster.form();
        Path backup = dir.resolve("backup");
        first.call("backup", backup.toString());
        first.call("write", "after-the-backup");

        guide.stop(cluster.machines);
        guide.restore(first, backup);
        guide.recover(first);
        assertCannotJoinWithoutGateway(cluster.machine(2));
        guide.rejoin(others);

        cluster.assertReady("a restored backup");
        for (Machine machine : cluster.machines) {
            assertThat(machine.call("keys")).doesNotContain("after-the-backup");
        }
        assertThat(cluster.machine(2).volume.resolve("data.abandoned-1")).isNotEmptyDirectory();

        cluster.resetByForce(dir.resolve("operator"));
        for (Machine machine : cluster.machines) {
            eventually("the refusal of an ended epoch", () -> assertThat(machine.isRefused())
                    .isTrue());
        }
        guide.stop(cluster.machines);
        guide.recover(first);
        guide.rejoin(others);
        cluster.assertReady("a mistaken reset");
        assertRestartKeepsLaterWrites();
    }

    @ParameterizedTest
    @EnumSource
    void s4_aStoppedCluster_isAdopted_andADrillStaysApartFromIt(StockServer server) throws Exception {
        createMachines(server);
        cluster.formByConvention();
        cluster.stopAll();
        guide.adopt(first);
        for (Machine machine : others) {
            cluster.loseDisk(machine);
            machine.start();
        }
        cluster.assertReady("the adoption of a stopped cluster");

        // The worst case for a drill: the original is down, and no firewall protects the other members.
        first.kill();
        Machine spare = new Machine(1, server, dir.resolve("spare"));
        cluster.move(spare);
        spare.call("cp", "-aT", first.volume.toString(), spare.volume.toString());
        spare.environment.put("ROLLCALL_JOIN_TOKEN", cluster.tokenInNewNamespace(1));
        try {
            guide.drill(spare);
            assertThat(cluster.lostOn(spare)).isEmpty();
            spare.call("write", "in-the-drill");
            cluster.write(cluster.machine(2));
            assertThat(cluster.lostOn(spare)).hasSize(1);
        } finally {
            spare.kill();
        }

        Path data = first.volume.resolve("data");
        Path ownData = Files.move(data, dir.resolve("own-data"));
        Files.move(spare.volume.resolve("data"), data);
        first.start();
        assertThat(DisasterGuide.becomesReady(first))
                .as("ready with the drill's data")
                .isFalse();
        assertThat(first.log()).contains("belongs to the cluster");

        first.kill();
        Files.move(data, dir.resolve("drill-data"));
        Files.move(ownData, data);
        first.start();
        cluster.assertReady("a drill");
        assertThat(first.call("keys")).doesNotContain("in-the-drill");
    }

    private void assertCannotJoinWithoutGateway(Machine older) throws Exception {
        cluster.stopGateway();
        older.start();
        eventually("ten checks", () -> assertThat(older.log()).containsPattern("the check (passed|failed)"));
        assertThat(older.log()).doesNotContain("the check passed").contains("in the role restart");
        if (guide.server() == StockServer.GALERA) {
            // A state transfer can take longer than those checks.
            assertThat(first.call("identity")).contains("wsrep_cluster_size\t1");
        }
        cluster.write(first);
        older.kill();

        cluster.startGateway();
        older.start();
        assertThat(DisasterGuide.becomesReady(older)).isFalse();
        assertThat(older.log()).contains("rollcall volume rejoin");
        older.kill();
    }

    /** If the recovered member formed a cluster again, it would lack the write that the others accept meanwhile. */
    private void assertRestartKeepsLaterWrites() throws Exception {
        first.kill();
        cluster.write(cluster.machine(2));
        first.start();
        cluster.assertReady("a restart of the recovered member");
        assertThat(first.log()).doesNotContain("in the role force");
    }
}
