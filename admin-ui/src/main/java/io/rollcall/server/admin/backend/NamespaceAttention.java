package io.rollcall.server.admin.backend;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.rollcall.net.Host;
import io.rollcall.server.access.auth.LastRefusal;
import io.rollcall.server.admin.backend.AttentionRules.Refused;
import io.rollcall.server.admin.backend.events.Remedies;
import io.rollcall.server.admin.view.Issue;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.StoreHealth;
import io.rollcall.server.registry.liveness.MassFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Caches the issues that {@link AttentionRules} finds in each snapshot of a namespace's state, because finding the
 * issues may require scanning every node. Thread-safe.
 */
public final class NamespaceAttention {
    /** How long advice is cached if it depends on refusals or connections, which change no state. */
    private static final Duration MAX_ADVICE_AGE = Duration.ofSeconds(10);

    private final Function<NamespaceName, Optional<MassFailure>> massFailure;
    private final StoreHealth store;
    private final Alarms alarms;
    private final Diagnoses diagnoses;
    private final NodeViews views;
    /**
     * The cached result for each namespace state. Keys are weak and compared by identity, so an entry is dropped when
     * its state is garbage collected.
     */
    private final Cache<NamespaceState, CachedResult> cache =
            Caffeine.newBuilder().weakKeys().build();

    /**
     * @param massFailure returns the details of a namespace's mass failure, or empty if there is none. A mass failure
     *     means that a large fraction of the nodes have stopped sending heartbeats.
     */
    public NamespaceAttention(
            Function<NamespaceName, Optional<MassFailure>> massFailure,
            StoreHealth store,
            Alarms alarms,
            Diagnoses diagnoses) {
        this.massFailure = massFailure;
        this.store = store;
        this.alarms = alarms;
        this.diagnoses = diagnoses;
        this.views = diagnoses.views();
    }

    /**
     * The inputs to {@link AttentionRules} other than the namespace state. A cached result is recomputed when these
     * inputs change.
     */
    private record Inputs(
            BootstrapPolicy policy,
            Optional<MassFailure> massFailure,
            Optional<StoreHealth.Failure> storeFailure,
            List<Alarm> alarms) {}

    private record CachedResult(Inputs inputs, List<Issue> attention, Instant expiresAt) {}

    public List<Issue> of(NamespaceName name, NamespaceState state) {
        Inputs current = new Inputs(
                views.policies().apply(name),
                massFailure.apply(name),
                store.failure(),
                alarms.forNamespace(Optional.of(name)));
        CachedResult cached = cache.getIfPresent(state);
        boolean hasUnresponsiveNodes =
                state.failed() + state.suspected() > 0 || current.massFailure().isPresent();
        Instant now = views.clock().instant();
        if (cached == null || !cached.inputs().equals(current) || now.isAfter(cached.expiresAt())) {
            Optional<Issue> stalledJoin = views.readiness(name, state, now).stalledJoin();
            List<Issue> issues = new ArrayList<>(AttentionRules.of(
                    state,
                    stalledJoin,
                    current.massFailure(),
                    current.storeFailure(),
                    current.alarms(),
                    hasUnresponsiveNodes ? lockouts(name, state) : Map.of()));
            List<Node> onLoopback = state.liveNodes()
                    .filter(node -> Host.isLoopback(node.details().host()))
                    .toList();
            views.firstRemote(name, onLoopback).map(AttentionRules::ofLoopback).ifPresent(issues::add);
            issues.replaceAll(issue -> diagnoses.names().addTo(issue, name.value()));
            Instant expiresAt = hasUnresponsiveNodes || !onLoopback.isEmpty() ? now.plus(MAX_ADVICE_AGE) : Instant.MAX;
            // The issue of a stalled join states the seconds that are left.
            cached = new CachedResult(current, issues, stalledJoin.isPresent() ? now.plusSeconds(1) : expiresAt);
            cache.put(state, cached);
        }
        return cached.attention();
    }

    /**
     * Finds the nodes that have a likely cause, or that have sent no heartbeat since the gateway refused their
     * certificate or token. The result is ordered by node ID.
     */
    private Map<Integer, Refused> lockouts(NamespaceName namespace, NamespaceState state) {
        Map<Integer, Refused> lockouts = new TreeMap<>();
        for (Node node : state.nodes().values()) {
            int id = node.id().value();
            diagnoses
                    .unresolved(namespace, node.id(), Optional.of(node))
                    .filter(LastRefusal::isLockout)
                    .map(refusal -> refusal.cause().name())
                    .ifPresent(code -> lockouts.put(id, new Refused(id, code, Remedies.of(code), Optional.empty())));
            views.likelyCause(namespace, node)
                    .ifPresent(cause -> lockouts.put(
                            id, new Refused(id, cause.code(), Remedies.of(cause.code()), Optional.of(cause.label()))));
        }
        return lockouts;
    }
}
