package io.rollcall.server.tenant.incident;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.util.concurrent.Uninterruptibles;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.threads.SharedTimer;
import io.rollcall.server.cluster.Cluster;
import io.rollcall.server.cluster.ClusterStatus;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Ownership;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.health.Health;
import io.rollcall.server.tenant.history.HistoryLogs;
import io.rollcall.server.tenant.history.WriteQueue;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the incidents of the namespaces that this gateway owns (H5). The registry's writer thread only notes which
 * namespaces have changed. Once a second, the recorder's own thread computes the health of those namespaces and updates
 * their {@link IncidentLog}. The {@link WriteQueue} limits how often a log is stored. A healthy namespace without changes
 * costs nothing.
 */
public final class IncidentRecorder implements RegistryListener, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(IncidentRecorder.class);

    private final HistoryLogs<IncidentLog> incidents;
    private final ObservedTime observedTime;
    private final Mutes mutes;
    private final Cluster cluster;
    private final Clock clock;
    private final Ticker ticker;
    private final SharedTimer thread = new SharedTimer("incident-recorder");
    private final Set<NamespaceName> changed = ConcurrentHashMap.newKeySet();

    // After start(), only the recorder's thread uses the remaining fields.
    private final Map<NamespaceName, Pending> pending = new HashMap<>();
    private final WriteQueue writes;
    private long extensionDueAt;

    /**
     * Whether this gateway may extend the latest span of {@link ObservedTime}, which stores when incidents were being
     * recorded. After an outage of all gateways, it must start a new span instead, so that the outage shows as a gap.
     * This field is therefore true only if another gateway was running when this one started, or once this one has
     * updated the observed time.
     */
    private boolean isContinuous;

    /**
     * The stored and the latest version of a namespace's incident log. The recorder keeps this object only while the
     * namespace has a fault, or its latest log is not stored.
     */
    private static final class Pending {
        IncidentLog stored;
        IncidentLog latest;

        @Nullable
        ClusterHealth lastSeen;

        Pending(IncidentLog stored) {
            this.stored = stored;
            this.latest = stored;
        }
    }

    public IncidentRecorder(
            BasePart base,
            Cluster cluster,
            HistoryLogs<IncidentLog> incidents,
            ObservedTime observedTime,
            Mutes mutes) {
        this.incidents = incidents;
        this.observedTime = observedTime;
        this.mutes = mutes;
        this.cluster = cluster;
        this.clock = base.clock();
        this.ticker = base.ticker();
        this.writes = new WriteQueue("incidents", ticker, this::store);
        this.extensionDueAt = ticker.read();
        incidents.onChange(namespace -> {
            // The stored log has changed, so check the cluster's health again. The namespace's former owner may just
            // have stored an incident as ongoing, although the fault is already over.
            changed.add(namespace);
            base.changed(namespace);
        });
    }

    @Override
    public void promoted(NamespaceName namespace, NamespaceState state, Ownership ownership) {
        changed.add(namespace);
    }

    @Override
    public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
        changed.add(namespace);
    }

    /** @param causes returns the issues that explain a cluster's health */
    public void start(Registry registry, BiFunction<NamespaceName, ClusterHealth, List<Issue>> causes) {
        // The other gateway may stop before the first tick, as in a fast rolling restart. That is no outage.
        isContinuous = hasPeer(cluster.status());
        thread.repeat(() -> tick(registry, causes), WriteQueue.TICK);
    }

    private void tick(Registry registry, BiFunction<NamespaceName, ClusterHealth, List<Issue>> causes) {
        // Record nothing while this gateway cannot judge the health of any cluster (H3). Returning early also keeps
        // this period out of ObservedTime, which stores when incidents were being recorded. Users therefore see that
        // incidents may be missing for this period.
        if (!ClusterHealth.isKnownAt(registry)) {
            return;
        }
        Set<NamespaceName> names = new HashSet<>(changed);
        changed.removeAll(names);
        names.addAll(pending.keySet());
        for (NamespaceName name : names) {
            NamespaceRegistry owned =
                    registry.find(name).filter(NamespaceRegistry::isOwner).orElse(null);
            IncidentLog stored = incidents.of(name).orElse(null);
            if (owned == null || stored == null) {
                pending.remove(name);
            } else {
                ClusterHealth health = ClusterHealth.of(registry, owned);
                observe(name, pendingOf(name, stored), health, () -> causes.apply(name, health));
            }
        }
        pending.forEach((name, entry) -> {
            if (!entry.latest.equals(entry.stored)) {
                writes.add(name);
            }
        });
        writes.writeDue();
        extendObservedTime();
    }

    /**
     * Returns the recorder's working copy of a namespace's incident log. If another gateway has changed the stored log,
     * the working copy is replaced with it. The namespace's former owner can make such a change shortly after a
     * takeover.
     */
    private Pending pendingOf(NamespaceName name, IncidentLog stored) {
        return pending.compute(
                name, (_, entry) -> entry != null && entry.stored.equals(stored) ? entry : new Pending(stored));
    }

    @SuppressWarnings("ReferenceEquality") // ClusterHealth.of returns the same object until it is outdated.
    private void observe(NamespaceName name, Pending entry, ClusterHealth seen, Supplier<List<Issue>> issues) {
        if (seen.health() == Health.UNKNOWN) {
            return;
        }
        if (entry.latest.ongoing().isEmpty() && seen.isInTransition(clock.instant())) {
            return; // The namespace stays pending, so an incident begins later if the transition does not end.
        }
        if (seen != entry.lastSeen) {
            Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
            String muteReason = mutes.active(name).map(Mute::reason).orElse(null);
            entry.latest = seen.since().isEmpty()
                    ? entry.latest.recovered(now)
                    : entry.latest.failing(
                            Incident.observed(seen, issues.get(), entry.latest.before(seen.health()), now, muteReason));
            entry.lastSeen = seen;
        }
        // Keep observing a cluster that has an ongoing incident. Its health can change without a commit, for example
        // when a silent ephemeral node is no longer expected (H4).
        if (entry.latest.ongoing().isEmpty() && entry.latest.equals(entry.stored)) {
            pending.remove(name);
        }
    }

    private void store(NamespaceName name) throws IOException {
        Pending entry = pending.get(name);
        if (entry != null && !entry.latest.equals(entry.stored)) {
            entry.stored = incidents.replace(entry.stored, entry.latest);
            entry.latest = entry.stored;
        }
    }

    private void extendObservedTime() {
        if (!isDue(extensionDueAt)) {
            return;
        }
        Optional<ClusterStatus> gateways = cluster.status();
        if (gateways.filter(status -> !status.unownedNamespaces().isEmpty()).isPresent()) {
            // No gateway would notice a fault in a namespace that has no owner. Do not store this period as observed,
            // so that users see that incidents may be missing.
            return;
        }
        extensionDueAt = ticker.read() + ObservedTime.INTERVAL.toNanos();
        try {
            observedTime.extend(clock.instant().truncatedTo(ChronoUnit.SECONDS), !isContinuous && !hasPeer(gateways));
            isContinuous = true;
        } catch (IOException e) {
            log.debug("Cannot store that incidents are being recorded; will retry: {}", e.getMessage());
        }
    }

    private static boolean hasPeer(Optional<ClusterStatus> gateways) {
        return gateways.stream().flatMap(ClusterStatus::peers).findAny().isPresent();
    }

    private boolean isDue(long nanos) {
        return ticker.read() - nanos >= 0;
    }

    /**
     * Stops the recorder without interrupting its thread, because an interrupt would make a running disk flush fail.
     */
    @Override
    public void close() {
        thread.shutdown();
        if (!Uninterruptibles.awaitTerminationUninterruptibly(thread, WriteQueue.TICK)) {
            log.debug("Closing the store while the recorder of incidents is still waiting for it");
        }
    }
}
