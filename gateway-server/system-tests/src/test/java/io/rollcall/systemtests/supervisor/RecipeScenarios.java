package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import io.rollcall.client.Node;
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

/**
 * The scenarios that every recipe must pass, with the real server and the command of the shipped systemd unit. The
 * ordered scenarios share one cluster, and go from the mildest fault to the most severe.
 */
@Timeout(1800)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class RecipeScenarios {
    @RegisterExtension
    static final SharedCluster CLUSTERS = new SharedCluster();

    @TempDir
    Path dir;

    abstract StockServer server();

    @Test
    @Order(1)
    @Tag("long")
    void s1_b3_aBootstrapNodeThatIsKilledBeforeItIsReady_setsItsDataAside() throws Exception {
        ServerCluster cluster = CLUSTERS.unstarted(server());
        Machine first = cluster.machine(1);
        Path neverReady = Files.writeString(
                dir.resolve("never-ready"), "#!/bin/sh\n'" + server().recipe() + "' \"$@\"\nexit 1\n");
        assertThat(neverReady.toFile().setExecutable(true)).isTrue();
        String recipe = first.environment.put("RECIPE", neverReady.toString());
        first.start();
        ServerCluster.eventually("an early write", () -> first.call("write", "unconfirmed"));
        for (Machine other : cluster.machines.subList(1, 3)) {
            other.start();
            other.awaitLog("waiting for a ready member");
        }

        first.kill();
        first.environment.put("RECIPE", recipe);
        first.start();

        cluster.assertReady("an abandoned bootstrap");
        assertThat(first.volume.resolve("data.abandoned-1")).isNotEmptyDirectory();
        assertThat(first.call("keys")).doesNotContain("unconfirmed");
        CLUSTERS.keep();
    }

    @Test
    @Order(2)
    @Tag("long")
    void aBusyMember_staysListed() throws Exception {
        ServerCluster cluster = CLUSTERS.formed(server());
        Machine busy = cluster.machine(1);
        int earlier = cluster.acknowledged.size();
        BackgroundWriter writer = new BackgroundWriter(cluster, List.of(busy));
        try (writer) {
            // The server gets a fifth of each half second, as under a container's CPU limit.
            for (int period = 0; period < 60; period++) {
                busy.signalServer("STOP");
                Thread.sleep(400);
                busy.signalServer("CONT");
                Thread.sleep(100);
                assertThat(cluster.countReadyNodes()).isEqualTo(3);
            }
        }
        assertThat(cluster.acknowledged).hasSizeGreaterThan(earlier);
    }

    /** Also prints how long each unlisting takes, so that builds can be compared. */
    @Test
    @Order(3)
    @Tag("long")
    void aPausedOrIsolatedMember_isUnlisted_untilItWorksAgain() throws Exception {
        ServerCluster cluster = CLUSTERS.formed(server());
        int leader = cluster.leader().leader().map(Node::id).orElse(1);
        Machine follower = cluster.machine(leader % 3 + 1);

        follower.signalServer("STOP");
        awaitUnlisting(cluster, "paused");
        follower.signalServer("CONT");
        cluster.assertReady("a pause");

        follower.host().cutOffFromOtherHosts(true);
        awaitUnlisting(cluster, "isolated");
        follower.host().cutOffFromOtherHosts(false);
        cluster.assertReady("a partition");
    }

    @Test
    @Order(4)
    @Tag("long")
    void s1_aCluster_returnsAfterAFullStop_evenWithoutTheGateway() throws Exception {
        ServerCluster cluster = CLUSTERS.formed(server());

        cluster.killAll();
        cluster.startAll();
        cluster.assertReady("all were killed");

        assertThat(cluster.stopAll()).containsOnly(0);
        cluster.startAll();
        cluster.assertReady("all were stopped");

        cluster.stopGateway();
        cluster.machine(3).kill();
        cluster.machine(3).start();
        cluster.machine(3).awaitLog("the check passed");
        cluster.assertOneCluster("a restart without the gateway");

        cluster.killAll();
        cluster.startAll();
        cluster.assertOneCluster("all were killed without the gateway");

        cluster.startGateway();
        // Wait for the nodes to reconnect. Until then, the gateway lists them as ready merely because its store says
        // so.
        cluster.machines.forEach(machine -> machine.awaitLog("reconnected to the gateway"));
        cluster.assertReady("the gateway's return");
    }

    @Test
    @Order(5)
    @Tag("long")
    void s1_aCluster_keepsItsWrites_whileDisksAreLostAndAMachineMoves() throws Exception {
        ServerCluster cluster = CLUSTERS.formed(server());
        Machine first = cluster.machine(1);

        cluster.loseDisk(first);
        first.start();
        cluster.assertReady("a lost disk");

        cluster.loseDisk(first);
        first.host().cutOffFromOtherHosts(true);
        first.start();
        first.awaitLog("waiting for the server to start; the check failed");
        cluster.write(cluster.machine(2));
        assertThat(first.log()).contains("in the role join").doesNotContain("the check passed");
        first.host().cutOffFromOtherHosts(false);
        cluster.assertReady("a lost disk with unreachable peers");

        cluster.machine(2).kill();
        cluster.move(cluster.machine(2));
        cluster.machine(2).start();
        cluster.assertReady("a new address");
    }

    @Test
    @Order(6)
    @Tag("long")
    @Timeout(3600)
    void s1_randomFaultsAndMistakes_loseNoAcknowledgedWrite() throws Exception {
        ServerCluster cluster = CLUSTERS.formed(server());
        new RandomFaults(cluster).run();
        CLUSTERS.discard(); // The mistakes leave spare machines and further node IDs behind.
    }

    @Test
    @Tag("long")
    void s1_aRunningCluster_isAdoptedOneMemberAtATime() throws Exception {
        ServerCluster cluster = CLUSTERS.unstarted(server());
        cluster.formByConvention();
        List<String> identity = cluster.machine(1).call("identity");

        for (Machine machine : cluster.machines) {
            machine.terminate();
            machine.awaitExit();
            machine.start("--adopt");
            machine.awaitLog("the check passed");
            cluster.write(machine);
        }
        cluster.assertReady("an adoption");
        assertThat(cluster.machine(1).call("identity")).isEqualTo(identity);

        cluster.loseDisk(cluster.machine(2));
        cluster.move(cluster.machine(2));
        cluster.machine(2).start();
        cluster.assertReady("the replacement of an adopted machine");
    }

    @Test
    @Tag("long")
    @Tag("release")
    void theConvention_splitsTheCluster_ifTheFirstNodeLosesItsDiskAndItsPeers() throws Exception {
        ServerCluster cluster = CLUSTERS.unstarted(server());
        cluster.formByConvention();
        Machine first = cluster.machine(1);

        cluster.loseDisk(first);
        first.host().cutOffFromOtherHosts(true);
        first.startByConvention();
        cluster.write(first);
        cluster.write(cluster.machine(2));

        assertThat(first.call("identity")).isNotEqualTo(cluster.machine(2).call("identity"));
        assertThat(cluster.lostOn(first)).isNotEmpty();
        assertThat(cluster.lostOn(cluster.machine(2))).isNotEmpty();
    }

    private void awaitUnlisting(ServerCluster cluster, String fault) {
        Stopwatch time = Stopwatch.createStarted();
        ServerCluster.eventually(
                fault, () -> assertThat(cluster.countReadyNodes()).isEqualTo(2));
        System.out.println("The " + fault + " member of " + server().label() + " was unlisted after " + time);
    }
}
