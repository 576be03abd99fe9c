package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class EtcdRecipeIT extends RecipeScenarios {
    @Override
    StockServer server() {
        return StockServer.ETCD;
    }

    @Test
    void b1_threeNodesThatStartTogether_formOneCluster_andReportItsLeader() throws Exception {
        try (ServerCluster cluster = ServerCluster.onLoopback(server(), dir)) {
            cluster.form();

            await().until(() -> cluster.leader().leader().isPresent());
            assertThat(cluster.machines)
                    .filteredOn(machine -> machine.log().contains("in the role bootstrap"))
                    .hasSize(1);
        }
    }

    @Test
    @Tag("long")
    void aLearnerWhoseNodeIsGone_doesNotBlockOtherNodes() throws Exception {
        try (ServerCluster cluster = ServerCluster.inNetwork(server(), dir)) {
            cluster.machine(1).start();
            cluster.machine(1).awaitLog("the check passed");
            cluster.machine(1).call("ctl", "member", "add", "node-9", "--learner", "--peer-urls=http://127.0.0.9:2380");

            cluster.machine(2).start();
            cluster.machine(3).start();

            cluster.assertReady("a lost learner");
        }
    }
}
