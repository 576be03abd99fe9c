package io.rollcall.server.admin;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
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

    @BeforeEach
    void start() throws IOException, GeneralSecurityException {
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
        fixture = new GatewayFixture(
                directory, GatewayFixture.changesOnlyTimings(200), store, clock, namespaces(), options());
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
        fixture.close();
    }

    /** Restarts the gateway with the same files and store. */
    protected void restart() throws IOException, GeneralSecurityException {
        stop();
        open();
    }
}
