package io.rollcall.systemtests.supervisor;

import static io.rollcall.systemtests.supervisor.ServerCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GaleraDisasterGuideIT extends DisasterGuideScenarios {
    @Override
    StockServer server() {
        return StockServer.GALERA;
    }

    @Test
    void s2_aCluster_needsOnlyReplacementsAfterALostMajority() throws Exception {
        use(SHARED.formed(server()));
        replaceMajority();
        cluster.assertReady("a lost majority");
    }

    /** The other servers run the same commands in {@link ForcedRecoveryScenarios}. */
    @Test
    void s4_aCluster_survivesAMistakenReset() throws Exception {
        use(SHARED.formed(server()));
        cluster.resetByForce(dir.resolve("operator"));
        for (Machine machine : cluster.machines) {
            eventually(
                    "the refusal of an ended epoch",
                    () -> assertThat(machine.isRefused()).isTrue());
        }
        guide.stop(cluster.machines);
        guide.recover(first);
        guide.rejoin(others);
        cluster.assertReady("a mistaken reset");
        assertRestartKeepsLaterWrites();
    }
}
