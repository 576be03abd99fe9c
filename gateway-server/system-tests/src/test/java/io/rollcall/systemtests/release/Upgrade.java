package io.rollcall.systemtests.release;

import static io.rollcall.systemtests.release.TwoBuilds.NEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.release.TwoBuilds.Host;
import io.rollcall.systemtests.release.TwoBuilds.Store;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The steps that the upgrades from a release share. {@code scripts/build-earlier-release} builds that release. */
@Tag("e2e")
@Tag("upgrade")
abstract class Upgrade {
    /** Matches no field. */
    static final String NOTHING = "";

    /** A restore revokes the usable join tokens. */
    private static final String CHANGED_BY_A_RESTORE = ".* join-tokens/.*/(state|revocation)";

    TwoBuilds builds;
    Tenants tenants;

    /** What the old gateway has shown at the time of its backup. */
    JsonNode state;

    @BeforeEach
    void installBothBuilds(@TempDir Path dir) throws Exception {
        builds = new TwoBuilds(dir);
        builds.run(
                "old/bin/rollcall-gateway init --dns-name localhost --trust-domain rollcall.dev --dir config"
                        + " --data-dir unused --console-port \"$1\"",
                Integer.toString(builds.first.consolePort));
        // The test's etcd has no TLS, and its external CA and tokens are those for development.
        Files.writeString(
                builds.path("config/gateway.yaml"), "dev: true\nmax-token-lifetime: 30d\n", StandardOpenOption.APPEND);
    }

    @AfterEach
    void killProcesses() throws Exception {
        if (builds != null) {
            builds.close();
        }
    }

    void createTenantsAndBackUp(Store store) throws Exception {
        tenants = new Tenants(builds);
        builds.run("old/bin/rollcall-gateway backup backup.zip \"$@\"", builds.first.options(store));
        state = tenants.state();
    }

    /** Starts this build, and sends it kill -9 as soon as it has logged the text. */
    void killAfter(String text, Host host, Store store) throws Exception {
        ChildProcess gateway = host.launch(NEW, store);
        gateway.awaitText(text);
        gateway.kill();
    }

    /** Restores the old gateway's backup into a new store, and leaves a gateway running there. */
    void restoreInto(Store store) throws Exception {
        builds.run("new/bin/rollcall-gateway restore backup.zip \"$@\"", builds.first.options(store));
        builds.first.serve(NEW, store);
        tenants.assertWhole(state, CHANGED_BY_A_RESTORE);
        tenants.assertTheUnusedTokenIsRevoked();
        assertThat(tenants.expiredLeases(builds.first.dataDir(store))).isEmpty();
    }
}
