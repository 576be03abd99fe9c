package io.rollcall.systemtests.supervisor;

import static io.rollcall.systemtests.supervisor.ServerCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Tool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide's disaster procedures with a real server. Each server has its own commands in the guide. */
@Tag("long")
@Timeout(1800)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class DisasterGuideScenarios {
    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster();

    @TempDir
    Path dir;

    ServerCluster cluster;
    DisasterGuide guide;
    Machine first;
    List<Machine> others;

    abstract StockServer server();

    void use(ServerCluster machines) {
        cluster = machines;
        guide = new DisasterGuide(server());
        first = cluster.machine(1);
        others = cluster.machines.subList(1, 3);
    }

    void replaceMajority() throws Exception {
        for (Machine machine : others) {
            cluster.loseDisk(machine);
        }
        for (Machine machine : others) {
            machine.start();
        }
    }

    /** Runs first, so that no earlier scenario has set data aside. */
    @Test
    @Order(1)
    void s4_aRestoredBackup_isNotUndoneByAnOlderMember() throws Exception {
        if (server() == StockServer.GALERA) {
            assertThat(Path.of(Tool.MARIADB_BACKUP.path())).isExecutable();
        }
        use(SHARED.formed(server()));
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
    }

    /** Runs last, because it needs a cluster that has formed without Rollcall. */
    @Test
    @Order(Integer.MAX_VALUE)
    void s4_aStoppedCluster_isAdopted_andADrillStaysApartFromIt() throws Exception {
        use(SHARED.unstarted(server()));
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
        Machine spare = cluster.addSpareMachine(1);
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
        if (server() == StockServer.GALERA) {
            // Also check that the older member has not begun to join, because a state transfer can outlast its ten
            // checks.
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

    /**
     * Checks that the recovered member rejoins after a restart. If it formed a new cluster again, it would lack the
     * write that the other members accept while it is down.
     */
    void assertRestartKeepsLaterWrites() throws Exception {
        first.kill();
        cluster.write(cluster.machine(2));
        first.start();
        cluster.assertReady("a restart of the recovered member");
        assertThat(first.log()).doesNotContain("in the role force");
    }
}
