package io.rollcall.cli.supervisor;

import io.rollcall.process.Signals;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Handles the signals of the host's service manager, and reports readiness to it. Not thread-safe. */
public final class ServiceManager {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final String socket = System.getenv().getOrDefault("NOTIFY_SOCKET", "");
    private final Consumer<String> log;
    private boolean hasReported;

    public ServiceManager(Consumer<String> log) {
        this.log = log;
    }

    /**
     * Makes the supervisor ignore SIGHUP, SIGUSR1, SIGUSR2 and SIGALRM. They are not forwarded to the server, because
     * servers disagree on their meaning: many reload on SIGHUP, but etcd exits.
     */
    public void ignoreRoutineSignals() throws ReflectiveOperationException {
        for (String name : List.of("HUP", "USR1", "USR2", "ALRM")) {
            Signals.handle(name, () -> log.accept("ignoring SIG" + name + "; send it to the server's own process"));
        }
    }

    /**
     * Tells systemd that the unit has finished starting. Does nothing if systemd expects no such notification. If the
     * notification fails, the failure is logged, and the next call tries again.
     */
    public void reportStarted() throws InterruptedException {
        if (hasReported || socket.isEmpty()) {
            return;
        }
        // Notify systemd through a helper program. systemd expects a message on a Unix datagram socket, which Java does
        // not support.
        try {
            var result = Subprocess.runHook("exec systemd-notify --ready", Map.of("NOTIFY_SOCKET", socket), TIMEOUT);
            hasReported = result.status() == 0;
            log.accept(hasReported ? "reported the start to systemd" : "cannot notify systemd: " + result.describe());
        } catch (IOException e) {
            log.accept("cannot notify systemd: " + e.getMessage());
        }
    }
}
