package io.rollcall.systemtests.release;

import static io.rollcall.systemtests.release.TwoBuilds.NEW;
import static io.rollcall.systemtests.release.TwoBuilds.OLD;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.release.TwoBuilds.Host;
import io.rollcall.systemtests.release.TwoBuilds.Store;
import org.junit.jupiter.api.Test;

/** Upgrades a single gateway from a release while that release's nodes keep running. */
class SqliteUpgradeIT extends Upgrade {
    private static final Store STORE = new Store("original", false);

    @Test
    void d4_theStore_theBackup_andAVolume_workWithThisBuild() throws Exception {
        Host host = builds.first;
        host.serve(OLD, STORE);
        createTenantsAndBackUp(STORE);

        // The old gateway leaves its latest changes in the write-ahead log.
        host.gateway.kill();
        killAfter("opened the store", host, STORE);
        host.serve(NEW, STORE);
        tenants.assertWhole(state, NOTHING);
        tenants.assertTheUnusedTokenWorks();
        assertThat(tenants.expiredLeases(host.dataDir(STORE))).containsOnly("lab");

        host.stop();
        restoreInto(new Store("restored", false));
        host.stop();
        restoreInto(new Store("moved", true));

        tenants.assertOldCommandsWork();
        tenants.database.upgradeOneMember();
    }
}
