package io.rollcall.systemtests.supervisor;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Starts copied and replaced volumes beside a real etcd cluster. The refusals precede any use of the recipe. */
@Tag("long")
@Timeout(1800)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class VolumeMistakesIT {
    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster();

    private ServerCluster cluster;

    @BeforeEach
    void form() throws Exception {
        cluster = SHARED.formed(StockServer.ETCD);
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
        copies.getFirst().start();
        copies.getFirst().assertRefusedWith("this volume is a copy");
        SHARED.discard();
    }

    @Test
    @Order(1)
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
}
