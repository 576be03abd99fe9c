package io.rollcall.systemtests.supervisor;

import static io.rollcall.systemtests.supervisor.ServerCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks with real servers which node may take a member's place, and that no write is lost when one does. The order
 * groups the tests by server, and ends each group with the test that changes a member's ID.
 */
@Tag("long")
@Timeout(1800)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MemberReplacementIT {
    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster();

    @TempDir
    Path dir;

    private ServerCluster cluster;

    private void form(StockServer server) throws Exception {
        // Allow a fourth ID for a replacement, except in Galera, whose recovery would wait for that absent member.
        cluster = SHARED.formed(server, Map.of("MEMBERS", server == StockServer.GALERA ? "1,2,3" : "1,2,3,4"));
    }

    @Test
    @Order(11)
    void s1_eachEtcdDiskIsReplacedInTurn_withoutWrites_andAllDataRemains() throws Exception {
        replaceEachDisk(StockServer.ETCD);
    }

    @Test
    @Order(22)
    void s1_eachMongoDiskIsReplacedInTurn_withoutWrites_andAllDataRemains() throws Exception {
        replaceEachDisk(StockServer.MONGODB);
    }

    @Test
    @Order(31)
    void s1_eachGaleraDiskIsReplacedInTurn_withoutWrites_andAllDataRemains() throws Exception {
        replaceEachDisk(StockServer.GALERA);
    }

    private void replaceEachDisk(StockServer server) throws Exception {
        form(server);

        for (Machine machine : cluster.machines) {
            cluster.loseDisk(machine);
            machine.start();
            DisasterGuide.awaitReady(machine);
        }

        cluster.assertReady("the replacement of every disk");
    }

    @Test
    @Order(12)
    void s3_aFourthMachineWithAMembersAddress_isRefused() throws Exception {
        form(StockServer.ETCD);
        Machine fourth = cluster.addSpareMachine(4);
        fourth.environment.put("MEMBERS", "1,2,3,4");
        fourth.environment.put("HOST", cluster.machine(3).address());

        assertRefusedAsNode4(fourth);

        cluster.assertReady("a duplicate address");
    }

    @Test
    @Order(14)
    void s3_anEtcdMemberThatEnrollsAgainOnAnUnmountedVolume_isRefused_untilTheOldIdIsRetired() throws Exception {
        replaceUnderAnotherId(StockServer.ETCD);
    }

    @Test
    @Order(24)
    void s3_aMongoMemberThatEnrollsAgainOnAnUnmountedVolume_isRefused_untilTheOldIdIsRetired() throws Exception {
        replaceUnderAnotherId(StockServer.MONGODB);
    }

    private void replaceUnderAnotherId(StockServer server) throws Exception {
        form(server);
        Machine third = cluster.machine(3);
        // After a clean stop, the gateway does not list the address, so only the recipe can refuse it.
        third.terminate();
        third.awaitExit();
        cluster.loseDisk(third);
        cluster.write(cluster.machine(1));

        assertRefusedAsNode4(third);

        eventually("the removal", () -> cluster.machine(1).call("retire", third.address()));
        third.start();
        DisasterGuide.awaitReady(third);
        cluster.assertOneCluster("a replacement under another ID");
        SHARED.discard();
    }

    private void assertRefusedAsNode4(Machine machine) throws Exception {
        Machine witness = cluster.machine(1);
        List<String> members = witness.call("members");
        machine.environment.put("ROLLCALL_JOIN_TOKEN", cluster.tokenFor(4));
        try {
            machine.start();
            eventually(
                    "a refusal or a change",
                    () -> assertThat(machine.isRefused()
                                    || !witness.call("members").equals(members))
                            .isTrue());
            assertThat(witness.call("members")).isEqualTo(members);
            assertThat(machine.log()).contains("already has the address");
        } finally {
            machine.kill();
        }
    }

    @Test
    @Order(13)
    void s3_oneEtcdMemberThatIsRestoredFromASnapshot_isNeverReady() throws Exception {
        form(StockServer.ETCD);
        Machine third = cluster.machine(3);
        String snapshot = dir.resolve("snapshot").toString();
        third.call("backup", snapshot);
        third.kill();
        third.call("restore_alone", snapshot);

        third.start();

        assertThat(DisasterGuide.becomesReady(third))
                .as("a second cluster is ready")
                .isFalse();
        assertThat(third.log()).contains("belongs to the cluster");
        third.kill();
        new DisasterGuide(StockServer.ETCD).rejoin(List.of(third));
        cluster.assertReady("a restored member has rejoined");
    }

    @Test
    @Order(23)
    void s3_anEmptyMongoMember_doesNotElectOneThatLags_andKeepsItsSettings() throws Exception {
        form(StockServer.MONGODB);
        List<Machine> order = primaryFirst();
        Machine primary = order.get(0);
        Machine lagging = order.get(1);
        Machine replaced = order.get(2);
        String member = "const set = rs.conf(); const member = set.members.find(it => it.tags.rollcall == "
                + replaced.id + ");";
        primary.call("at_primary", member + "member.priority = 0.5; member.tags.rack = 'b'; rs.reconfig(set)");
        lagging.host().cutOff(true);
        cluster.write(primary);
        cluster.loseDisk(replaced);
        // Otherwise, the node could still be waiting for the CA when the last member becomes unready.
        Files.copy(primary.volume.resolve("rollcall-ca.pem"), replaced.volume.resolve("rollcall-ca.pem"));
        primary.host().cutOff(true);
        lagging.host().cutOff(false);

        replaced.start();
        replaced.awaitLog("in the role join");

        // The recipe tries to reach a primary for a minute, which is several election timeouts.
        eventually(
                "the end of the attempt",
                () -> assertThat(replaced.log())
                        .containsAnyOf("rollcall: the server exited", "rollcall: the check passed"));
        assertThat(cluster.lostOn(lagging)).isNotEmpty();
        assertThat(isPrimary(lagging))
                .as("a member that lacks an acknowledged write is the primary")
                .isFalse();
        primary.host().cutOff(false);
        cluster.assertReady("the primary's return");
        assertThat(primary.call("at_primary", member + "member.priority + ' ' + member.tags.rack"))
                .containsExactly("0.5 b");
    }

    @Test
    @Order(21)
    void aRemovedMongoMember_staysRemoved_untilItRejoins() throws Exception {
        form(StockServer.MONGODB);
        List<Machine> order = primaryFirst();
        Machine primary = order.get(0);
        Machine removed = order.get(1);

        primary.call("retire", removed.address());

        eventually(
                "three checks",
                () -> assertThat(removed.log().contains("the server is not ready")
                                || primary.call("members").size() == 3)
                        .isTrue());
        assertThat(primary.call("members")).hasSize(2);
        assertThat(removed.log()).contains("was removed from the replica set");
        DisasterGuide guide = new DisasterGuide(StockServer.MONGODB);
        guide.stop(List.of(removed));
        guide.rejoin(List.of(removed));
        cluster.assertReady("a removed member has rejoined");
    }

    private List<Machine> primaryFirst() throws InterruptedException {
        int id = Integer.parseInt(cluster.machine(1)
                .call("at_primary", "db.hello().tags.rollcall")
                .getFirst());
        return List.of(cluster.machine(id), cluster.machine(id % 3 + 1), cluster.machine((id + 1) % 3 + 1));
    }

    private static boolean isPrimary(Machine machine) throws InterruptedException {
        return machine.call("at", machine.address() + "/?directConnection=true", "db.hello().isWritablePrimary")
                .contains("true");
    }
}
