package io.rollcall.server;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.ops.watchdog.Watchdog;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.registry.RegistryStore;
import java.time.Clock;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The external dependencies of a gateway, which tests can replace.
 *
 * @param clock the wall clock, used for displayed times and the validity periods of credentials
 * @param ticker the monotonic clock, used for durations and deadlines
 * @param storeDecorator a function that wraps the registry store
 * @param extraListeners additional registry listeners, which are notified of each commit after all other listeners, but
 *     before callers receive their replies
 * @param watchdogLimit the number of seconds without progress after which a thread is considered hung
 */
record GatewayDependencies(
        Clock clock,
        Ticker ticker,
        UnaryOperator<RegistryStore> storeDecorator,
        List<RegistryListener> extraListeners,
        int watchdogLimit) {

    GatewayDependencies {
        extraListeners = List.copyOf(extraListeners);
    }

    static GatewayDependencies defaults() {
        return new GatewayDependencies(
                Clock.systemUTC(), Ticker.systemTicker(), UnaryOperator.identity(), List.of(), Watchdog.DEFAULT_LIMIT);
    }

    GatewayDependencies withStoreDecorator(UnaryOperator<RegistryStore> decorator) {
        return new GatewayDependencies(clock, ticker, decorator, extraListeners, watchdogLimit);
    }

    GatewayDependencies withExtraListener(RegistryListener listener) {
        return new GatewayDependencies(clock, ticker, storeDecorator, List.of(listener), watchdogLimit);
    }

    GatewayDependencies withClocks(Clock otherClock, Ticker otherTicker) {
        return new GatewayDependencies(otherClock, otherTicker, storeDecorator, extraListeners, watchdogLimit);
    }

    GatewayDependencies watchdogLimit(int seconds) {
        return new GatewayDependencies(clock, ticker, storeDecorator, extraListeners, seconds);
    }
}
