package io.rollcall.server.app;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.admin.AdminConsole;
import io.rollcall.server.admin.backend.history.LastHour;
import io.rollcall.server.base.threads.Watchdog;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.records.RecordStore;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/** The gateway's external dependencies, which tests can replace before the gateway starts. */
final class Dependencies {
    /** The wall clock, used for displayed times and the validity periods of credentials. */
    Clock clock = Clock.systemUTC();

    /** The monotonic clock, used for durations and deadlines. */
    Ticker ticker = Ticker.systemTicker();

    UnaryOperator<RegistryStore> storeDecorator = UnaryOperator.identity();

    /** Wraps the store of accounts, sessions and tenant records. */
    UnaryOperator<RecordStore> recordDecorator = UnaryOperator.identity();

    /**
     * Additional listeners for the registry's commits. They are notified of each commit after the gateway's own
     * listeners, but before the clients that requested the changes receive their replies.
     */
    List<RegistryListener> extraListeners = List.of();

    /** The number of seconds without progress after which a thread is considered hung. */
    int watchdogLimit = Watchdog.DEFAULT_LIMIT;

    /**
     * The console's time sources. They are separate from the gateway's other clocks, so that a test can expire a
     * console session without expiring leases.
     */
    AdminConsole.Timing consoleTiming = AdminConsole.Timing.defaults();

    /** The time between two samples for the console's charts. A test that takes the samples itself prolongs it. */
    Duration sampleInterval = LastHour.INTERVAL;
}
