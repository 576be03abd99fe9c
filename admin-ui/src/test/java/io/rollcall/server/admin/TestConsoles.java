package io.rollcall.server.admin;

import io.rollcall.server.admin.AdminConsole.Monitoring;
import io.rollcall.server.admin.AdminConsole.Settings;
import io.rollcall.server.store.records.RecordStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Starts minimal consoles for tests that cannot use {@link ConsoleFixture}. */
public final class TestConsoles {

    static final ThreadMonitor NO_THREAD_MONITOR = new ThreadMonitor() {
        @Override
        public void heartbeat() {}

        @Override
        public void failed(Throwable cause) {}

        @Override
        public void requestFailed(Error error) {}
    };

    private TestConsoles() {}

    /** Returns the settings of a standalone gateway on localhost, without an OIDC provider. */
    public static Settings settings(int port, Path certificateChain, Path privateKey, Path dataDir) {
        return new Settings(
                "localhost",
                port,
                List.of(),
                certificateChain,
                privateKey,
                dataDir,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false);
    }

    public static AdminConsole start(
            Settings settings, RecordStore store, ConsoleBackend backend, Monitoring monitoring) throws IOException {
        return AdminConsole.start(settings, store, backend, new RecordingAudit(), NO_THREAD_MONITOR, monitoring);
    }
}
