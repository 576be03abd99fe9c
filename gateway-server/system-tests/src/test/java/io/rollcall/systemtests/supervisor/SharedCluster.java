package io.rollcall.systemtests.supervisor;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.rollcall.server.base.config.NamespaceSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Passes a formed cluster from one test of a class to the next. After a failed test, the next one receives a new
 * cluster, as does a test that runs alone. Register this extension in a static field.
 *
 * <p>A JVM has only one test network, so a request for another cluster closes the current one. For the same reason, all
 * tests of the class must obtain their networked clusters here, and those of one server should run consecutively.
 *
 * <p>Forming a cluster is slow, so use this class wherever you can. When a test ends, the cluster must be ready and
 * have its original settings, or the test must call {@link #discard}.
 */
final class SharedCluster implements AfterEachCallback, AfterAllCallback {
    private ServerCluster cluster;
    private Path dir;
    private boolean isKept;

    /** Returns a ready cluster. The test must leave it ready and with its original settings, or {@link #discard} it. */
    ServerCluster formed(StockServer server) throws Exception {
        return formed(server, Map.of());
    }

    /** @param environment further variables of each machine, which must be the same in all tests of the server */
    ServerCluster formed(StockServer server, Map<String, String> environment) throws Exception {
        if (isKept && cluster.server == server) {
            cluster.assertReady("the previous test");
        } else {
            unstarted(server).machines.forEach(machine -> machine.environment.putAll(environment));
            cluster.form();
            keep();
        }
        return cluster;
    }

    /** Returns new machines, which are closed after the test unless it calls {@link #keep}. */
    ServerCluster unstarted(StockServer server) throws Exception {
        return unstarted(server, NamespaceSettings.NONE);
    }

    ServerCluster unstarted(StockServer server, NamespaceSettings rules) throws Exception {
        discard();
        dir = Files.createTempDirectory("cluster");
        cluster = ServerCluster.inNetwork(server, dir, rules);
        return cluster;
    }

    /** Offers a cluster that the test has formed itself to the next test. */
    void keep() {
        isKept = true;
    }

    /** Closes the current cluster, if there is one. */
    void discard() throws Exception {
        try {
            if (cluster != null) {
                cluster.close();
            }
            if (dir != null) {
                MoreFiles.deleteRecursively(dir, RecursiveDeleteOption.ALLOW_INSECURE);
            }
        } finally {
            cluster = null;
            dir = null;
            isKept = false;
        }
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        if (!isKept || context.getExecutionException().isPresent()) {
            discard();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws Exception {
        discard();
    }
}
