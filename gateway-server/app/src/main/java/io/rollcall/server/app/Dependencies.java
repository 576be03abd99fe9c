package io.rollcall.server.app;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.admin.AdminConsole;
import io.rollcall.server.base.threads.Watchdog;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.records.RecordStore;
import java.time.Clock;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The gateway's external dependencies, which tests can replace.
 *
 * @param clock the wall clock, used for displayed times and the validity periods of credentials
 * @param ticker the monotonic clock, used for durations and deadlines
 * @param storeDecorator a function that wraps the registry store
 * @param extraListeners registry listeners that are notified of each commit after all other listeners, but before
 *     callers receive their replies
 * @param watchdogLimit the number of seconds without progress after which a thread is considered hung
 * @param recordDecorator a function that wraps the store of accounts, sessions and tenant records
 * @param consoleTiming the console's time sources, which are separate so that a session can expire before a lease
 */
record Dependencies(
        Clock clock,
        Ticker ticker,
        UnaryOperator<RegistryStore> storeDecorator,
        List<RegistryListener> extraListeners,
        int watchdogLimit,
        UnaryOperator<RecordStore> recordDecorator,
        AdminConsole.Timing consoleTiming) {

    static Dependencies defaults() {
        return new Dependencies(
                Clock.systemUTC(),
                Ticker.systemTicker(),
                UnaryOperator.identity(),
                List.of(),
                Watchdog.DEFAULT_LIMIT,
                UnaryOperator.identity(),
                AdminConsole.Timing.defaults());
    }

    Dependencies withStoreDecorator(UnaryOperator<RegistryStore> decorator) {
        return new Dependencies(
                clock, ticker, decorator, extraListeners, watchdogLimit, recordDecorator, consoleTiming);
    }

    Dependencies withExtraListener(RegistryListener listener) {
        return new Dependencies(
                clock, ticker, storeDecorator, List.of(listener), watchdogLimit, recordDecorator, consoleTiming);
    }

    Dependencies withClocks(Clock otherClock, Ticker otherTicker) {
        return new Dependencies(
                otherClock, otherTicker, storeDecorator, extraListeners, watchdogLimit, recordDecorator, consoleTiming);
    }

    Dependencies watchdogLimit(int seconds) {
        return new Dependencies(clock, ticker, storeDecorator, extraListeners, seconds, recordDecorator, consoleTiming);
    }
}
