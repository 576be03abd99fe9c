package io.rollcall.server.admin;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * A base class that starts a new console for each test. Periodic refresh events and pings are disabled, so event
 * streams receive events only when a test changes something.
 */
public abstract class ConsoleTest {
    @TempDir
    protected Path directory;

    final FakeRecordStore store = new FakeRecordStore();
    private final TestClock clock = new TestClock();

    protected ConsoleFixture fixture;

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
        ConsoleFixture.withAdministrator(store);
    }

    private void open() throws IOException, GeneralSecurityException {
        fixture = new ConsoleFixture(
                directory,
                ConsoleFixture.changesOnlyTimings(200),
                store,
                clock,
                Optional.empty(),
                Optional.empty(),
                monitoring());
    }

    /** Returns the endpoints that share the console's port. */
    protected AdminConsole.Monitoring monitoring() {
        return ConsoleFixture.FAKE_MONITORING;
    }

    @AfterEach
    void stop() {
        fixture.close();
    }

    /** Restarts the console with the same files and store. */
    protected void restart() throws IOException, GeneralSecurityException {
        stop();
        open();
    }
}
