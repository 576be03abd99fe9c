package io.rollcall.server.console;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.rollcall.adminui.ConsoleBackend.Attention;
import io.rollcall.server.alarm.Alarm;
import io.rollcall.server.alarm.Alarms;
import io.rollcall.server.liveness.MassSilence;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.StoreHealth;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Applies {@link AttentionRules}, which may look at every node, once for each state of a namespace that is shown.
 * Thread-safe.
 */
final class NamespaceAttention {
    private final Function<NamespaceName, Optional<MassSilence>> massSilence;
    private final StoreHealth store;
    private final Alarms alarms;
    /** By identity; an entry goes with its state. */
    private final Cache<NamespaceState, Found> found =
            Caffeine.newBuilder().weakKeys().build();

    NamespaceAttention(Function<NamespaceName, Optional<MassSilence>> massSilence, StoreHealth store, Alarms alarms) {
        this.massSilence = massSilence;
        this.store = store;
        this.alarms = alarms;
    }

    /** What the rules look at beside the state. */
    private record Circumstances(
            Optional<MassSilence> massSilence, Optional<StoreHealth.Failure> storeFailure, List<Alarm> alarms) {}

    private record Found(Circumstances circumstances, List<Attention> attention) {}

    List<Attention> of(NamespaceName name, NamespaceState state) {
        Circumstances now =
                new Circumstances(massSilence.apply(name), store.failure(), alarms.about(Optional.of(name)));
        Found known = found.getIfPresent(state);
        if (known == null || !known.circumstances().equals(now)) {
            known = new Found(now, AttentionRules.of(state, now.massSilence(), now.storeFailure(), now.alarms()));
            found.put(state, known);
        }
        return known.attention();
    }
}
