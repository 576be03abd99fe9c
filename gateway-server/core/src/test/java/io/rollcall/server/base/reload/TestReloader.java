package io.rollcall.server.base.reload;

import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.config.ConfigSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A configuration reloader that has no timer. The test triggers each check for changed files. */
public final class TestReloader implements AutoCloseable {
    private final Reloader reloader;

    /** @param source the configuration source, whose content must not have changed since the components were created */
    public TestReloader(ConfigSource source, ReloadReports reports, Reloadable... components) {
        reloader = new Reloader(source.read(), reports, List.of(components));
        reloader.watch(source);
    }

    /**
     * Checks the files twice. The reloader detects a change in the first check and applies the change in the second
     * check.
     */
    public void check() {
        reloader.check();
        reloader.check();
    }

    /** Simulates SIGHUP. */
    public void hangUp() {
        reloader.reloadAll();
    }

    @Override
    public void close() {
        reloader.close();
    }

    /** A listener that records the outcome of each reload. */
    public static final class RecordingListener implements ReloadListener {
        public final List<String> events = new ArrayList<>();

        @Override
        public void applied(Subject subject, Map<String, String> hashes) {
            events.add(subject.type() + " applied");
        }

        @Override
        public void refused(Subject subject, String reason) {
            events.add(subject.type() + " refused: " + reason);
        }
    }
}
