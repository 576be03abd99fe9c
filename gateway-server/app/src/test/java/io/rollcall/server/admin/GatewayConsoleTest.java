package io.rollcall.server.admin;

import io.rollcall.devcerts.testing.TestClock;
import java.io.IOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * A base class that starts a new gateway for each test. Periodic refresh events and pings are disabled, so event
 * streams receive events only when a test changes something.
 */
public abstract class GatewayConsoleTest {
    @TempDir
    protected Path directory;

    final FakeRecordStore store = new FakeRecordStore();
    private final TestClock clock = new TestClock();

    protected GatewayFixture fixture;

    private Map<String, String> clusterOptions = Map.of();

    /** Runs a test in a gateway cluster of one member. A test of all routes needs this to see the cluster's routes. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.METHOD)
    @interface InCluster {}

    @BeforeEach
    void start(TestInfo test) throws IOException, GeneralSecurityException {
        if (test.getTestMethod().orElseThrow().isAnnotationPresent(InCluster.class)) {
            clusterOptions = GatewayFixture.clusterOptions();
        }
        prepare();
        open();
    }

    /**
     * Prepares the store before the console first starts. By default, creates an administrator who has already
     * replaced the one-time password.
     */
    void prepare() {
        GatewayFixture.withAdministrator(store);
    }

    private void open() throws IOException, GeneralSecurityException {
        Map<String, String> settings = new HashMap<>(clusterOptions);
        settings.putAll(options());
        fixture = new GatewayFixture(
                directory, GatewayFixture.changesOnlyTimings(200), store, clock, namespaces(), settings);
    }

    /** Returns the namespaces of the configuration file. */
    List<String> namespaces() {
        return List.of("alpha", "beta");
    }

    /** Returns additional settings by name. */
    Map<String, String> options() throws IOException, GeneralSecurityException {
        return Map.of();
    }

    @AfterEach
    void stop() {
        if (fixture != null) { // It is null if etcd is missing.
            fixture.close();
        }
    }

    /** Restarts the gateway with the same files and store. */
    protected void restart() throws IOException, GeneralSecurityException {
        stop();
        open();
    }
}
