package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class EtcdRecipeIT extends RecipeScenarios {
    @Override
    StockServer server() {
        return StockServer.ETCD;
    }

    @Test
    @Tag("e2e")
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
    void aLearnerWhoseNodeIsGone_doesNotBlockOtherNodes_andJoinsAgainWhenItReturns() throws Exception {
        ServerCluster cluster = CLUSTERS.unstarted(server());
        cluster.machine(1).start();
        cluster.machine(1).awaitLog("the check passed");
        Machine learner = cluster.machine(2);
        Path neverPromoted = Files.writeString(
                dir.resolve("never-promoted"),
                "#!/bin/sh\n[ $1 = server ] && exec '" + server().recipe() + "' server\n");
        assertThat(neverPromoted.toFile().setExecutable(true)).isTrue();
        String recipe = learner.environment.put("RECIPE", neverPromoted.toString());
        learner.start();
        learner.awaitLog("ready to serve client requests");
        learner.terminate();
        learner.awaitExit();

        cluster.machine(3).start();
        cluster.machine(3).awaitLog("the check passed");
        learner.environment.put("RECIPE", recipe);
        learner.start();

        learner.awaitLog("the check passed");
        cluster.assertReady("a lost learner");
    }
}
