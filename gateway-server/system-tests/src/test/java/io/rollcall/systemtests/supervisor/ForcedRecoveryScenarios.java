package io.rollcall.systemtests.supervisor;

import static io.rollcall.systemtests.supervisor.ServerCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Adds the disasters that need an operator if the server can change its member list only with a majority. */
abstract class ForcedRecoveryScenarios extends DisasterGuideScenarios {
    @Test
    @Order(2)
    void s4_aCluster_returnsAfterALostMajority() throws Exception {
        use(SHARED.formed(server()));
        replaceMajority();
        first.awaitLog("the server is not ready");
        assertThat(others).noneMatch(machine -> machine.log().contains("the check passed"));

        // Only the survivor needs to stop. The replacements have no data, so they can keep running until it has
        // recovered.
        guide.stop(List.of(first));
        guide.recover(first);
        cluster.assertReady("a lost majority");
        assertRestartKeepsLaterWrites();
    }

    @Test
    @Order(3)
    void s4_aCluster_returnsAfterAllAddressesHaveChanged() throws Exception {
        use(SHARED.formed(server()));
        cluster.killAll();
        for (Machine machine : cluster.machines) {
            cluster.move(machine);
        }
        eventually(
                "the suspicion of all members",
                () -> assertThat(cluster.countReadyNodes()).isZero());
        guide.recover(first);
        guide.rejoin(others);
        cluster.assertReady("a change of all addresses");
    }
}
