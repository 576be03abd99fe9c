package io.rollcall.server.base;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.alarm.OpenFilesAlarm;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.base.logging.OpenFilesLogFilter;
import io.rollcall.server.base.system.OpenFiles;
import io.rollcall.server.base.threads.Lifecycle;
import io.rollcall.server.base.threads.SharedExecutors;
import io.rollcall.server.base.threads.Watchdog;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The basic components, such as clocks, shared threads and alarms, that the rest of the gateway is built on. Only the
 * code that assembles a subsystem, such as {@code AccessPart}, receives this whole record. Other classes receive just
 * the components that they use.
 *
 * @param config the configuration at startup
 * @param onChange called when something that the console shows has changed outside the registry. The argument is the
 *     affected namespace, or empty for the whole gateway. Never blocks.
 * @param clock the wall clock, for displayed times and the validity periods of credentials
 * @param ticker the monotonic clock, for durations and deadlines
 */
public record BasePart(
        GatewayConfig config,
        Lifecycle lifecycle,
        Alarms alarms,
        Consumer<Optional<NamespaceName>> onChange,
        Watchdog watchdog,
        SharedExecutors threads,
        Tenants tenants,
        Clock clock,
        Ticker ticker) {
    /** Starts the gateway's shared threads, and the monitoring that raises an alarm when file descriptors run out. */
    public static BasePart start(
            GatewayConfig config,
            Lifecycle lifecycle,
            Alarms alarms,
            Consumer<Optional<NamespaceName>> onChange,
            Watchdog watchdog,
            Clock clock,
            Ticker ticker) {
        lifecycle.register(OpenFilesLogFilter.install(alarms));
        SharedExecutors threads = lifecycle.register(new SharedExecutors(watchdog));
        threads.repeat(new OpenFilesAlarm(alarms, OpenFiles::count, OpenFiles.limit())::check, Duration.ofSeconds(1));
        return new BasePart(config, lifecycle, alarms, onChange, watchdog, threads, new Tenants(), clock, ticker);
    }

    /** Reports a change in a namespace to {@link #onChange}. */
    public void changed(NamespaceName namespace) {
        onChange.accept(Optional.of(namespace));
    }
}
