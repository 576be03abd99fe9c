package io.rollcall.server.console;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.rollcall.adminui.ConsoleBackend.Issue;
import io.rollcall.server.liveness.MassFailure;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.ops.alarm.Alarm;
import io.rollcall.server.ops.alarm.Alarms;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.StoreHealth;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Caches the issues that {@link AttentionRules} finds in each snapshot of a namespace's state, because finding the
 * issues may require scanning every node. Thread-safe.
 */
final class NamespaceAttention {
    /** How long advice about unresponsive nodes is cached. That advice depends on refusals, which change no state. */
    private static final Duration MAX_ADVICE_AGE = Duration.ofSeconds(10);

    private final Function<NamespaceName, Optional<MassFailure>> massFailure;
    private final StoreHealth store;
    private final Alarms alarms;
    private final Lockouts lockouts;
    private final Clock clock;
    /**
     * The cached result for each namespace state. Keys are weak and compared by identity, so an entry is dropped when
     * its state is garbage collected.
     */
    private final Cache<NamespaceState, CachedResult> cache =
            Caffeine.newBuilder().weakKeys().build();

    NamespaceAttention(
            Function<NamespaceName, Optional<MassFailure>> massFailure,
            StoreHealth store,
            Alarms alarms,
            Lockouts lockouts,
            Clock clock) {
        this.massFailure = massFailure;
        this.store = store;
        this.alarms = alarms;
        this.lockouts = lockouts;
        this.clock = clock;
    }

    /**
     * The inputs to {@link AttentionRules} other than the namespace state. A cached result is recomputed when these
     * inputs change.
     */
    private record Inputs(
            Optional<MassFailure> massFailure, Optional<StoreHealth.Failure> storeFailure, List<Alarm> alarms) {}

    private record CachedResult(Inputs inputs, List<Issue> attention, Instant computedAt) {}

    List<Issue> of(NamespaceName name, NamespaceState state) {
        Inputs current = new Inputs(massFailure.apply(name), store.failure(), alarms.forNamespace(Optional.of(name)));
        CachedResult cached = cache.getIfPresent(state);
        boolean hasUnresponsiveNodes =
                state.failed() > 0 || current.massFailure().isPresent();
        Instant now = clock.instant();
        if (cached == null
                || !cached.inputs().equals(current)
                || (hasUnresponsiveNodes && now.isAfter(cached.computedAt().plus(MAX_ADVICE_AGE)))) {
            List<Issue> issues = AttentionRules.of(
                    state,
                    current.massFailure(),
                    current.storeFailure(),
                    current.alarms(),
                    hasUnresponsiveNodes ? lockouts.find(name, state) : Map.of());
            cached = new CachedResult(current, issues, now);
            cache.put(state, cached);
        }
        return cached.attention();
    }
}
