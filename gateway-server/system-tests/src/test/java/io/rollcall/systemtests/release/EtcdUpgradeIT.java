package io.rollcall.systemtests.release;

import static io.rollcall.systemtests.release.TwoBuilds.NEW;
import static io.rollcall.systemtests.release.TwoBuilds.OLD;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.store.StorageFormat;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.release.TwoBuilds.Host;
import io.rollcall.systemtests.release.TwoBuilds.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;

/**
 * Upgrades two gateways on etcd from a release while that release's nodes keep running. The procedure depends on
 * whether this build has raised the storage format.
 */
class EtcdUpgradeIT extends Upgrade {
    private static final Store STORE = new Store("original", true);

    @Test
    void d4_theRegistry_theBackup_andAVolume_workWithThisBuild() throws Exception {
        List<Host> hosts = List.of(builds.first, builds.second);
        for (Host host : hosts) {
            host.serve(OLD, STORE);
        }
        createTenantsAndBackUp(STORE);

        if (formatOfTheBackup() == StorageFormat.BACKUP.newest()) {
            rollInBothDirections();
        } else {
            crossTheFence();
        }
        tenants.assertWhole(state, NOTHING);
        tenants.assertTheUnusedTokenWorks();
        for (Host host : hosts) {
            assertThat(tenants.expiredLeases(host.dataDir(STORE))).isSubsetOf("lab");
            host.stop();
        }

        restoreInto(new Store("restored", true));
        builds.first.stop();
        restoreInto(new Store("moved", false));

        tenants.assertOldCommandsWork();
        tenants.database.upgradeOneMember();
    }

    private int formatOfTheBackup() throws IOException {
        try (ZipFile backup = new ZipFile(builds.path("backup.zip").toFile())) {
            return new ObjectMapper()
                    .readTree(backup.getInputStream(backup.getEntry("backup.json")))
                    .get("format")
                    .asInt();
        }
    }

    private void rollInBothDirections() throws Exception {
        builds.second.stop();
        killAfter("Gateway ready:", builds.second, STORE);
        builds.second.serve(NEW, STORE);
        tenants.assertWhole(state, NOTHING);

        replace(builds.first, NEW);
        replace(builds.first, OLD);
        tenants.assertWhole(state, NOTHING);
        replace(builds.first, NEW);
    }

    private void replace(Host host, String build) throws Exception {
        host.stop();
        host.serve(build, STORE);
    }

    private void crossTheFence() throws Exception {
        Host upgraded = builds.first;
        Host forgotten = builds.second;
        upgraded.stop();
        byte[] auditLog = Files.readAllBytes(upgraded.dataDir(STORE).resolve("audit.db"));

        // While the new gateway waits, it changes nothing, so the old version can still return.
        killAfter("stop these older gateways: localhost:" + forgotten.nodePort, upgraded, STORE);
        assertThat(upgraded.dataDir(STORE).resolve("audit.db")).hasBinaryContent(auditLog);
        upgraded.serve(OLD, STORE);
        tenants.assertWhole(state, NOTHING);
        upgraded.stop();

        // A frozen gateway loses its registration, as one that is cut off does.
        ChildProcess frozen = forgotten.gateway;
        frozen.pause();
        killAfter("raised the format", upgraded, STORE);
        upgraded.serve(NEW, STORE);
        tenants.assertWhole(state, NOTHING);
        frozen.resume();
        frozen.awaitText("run the same version as the other gateways");
        tenants.assertWhole(state, NOTHING);

        forgotten.stop();
        assertThat(forgotten.launch(OLD, STORE).exitCode()).isOne();
        forgotten.serve(NEW, STORE);
    }
}
