package io.rollcall.server.admin.backend.events;

import com.google.common.collect.Iterators;
import com.google.common.collect.Streams;
import io.rollcall.server.admin.view.EventKind;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.cluster.ClusterStatus;
import io.rollcall.server.cluster.membership.Member;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Ownership;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.store.audit.Audit;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the events of a gateway cluster that this gateway's audit log lacks: the changes that other gateways
 * committed, and the takeovers of namespaces. A standalone gateway has no such events. Thread-safe.
 */
public final class ReplicatedEvents implements RegistryListener {
    /** The interval at which {@link #checkOwners} must be called. */
    public static final Duration OWNER_CHECK_INTERVAL = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(ReplicatedEvents.class);

    private final Audit audit;
    private final Supplier<Optional<ClusterStatus>> cluster;
    private final Consumer<Optional<NamespaceName>> onTakeover;
    private final Clock clock;
    private final boolean isInCluster;
    private final Map<String, NamespaceTimeline> timelines = new ConcurrentHashMap<>();
    /**
     * For each namespace, the branch on which this gateway last committed changes as the owner. The changes on that
     * branch are already in this gateway's audit log.
     */
    private final Map<NamespaceName, Long> ownBranches = new ConcurrentHashMap<>();
    /** The last known owner of each namespace. */
    private final Map<String, Owner> owners = new ConcurrentHashMap<>();

    private record Owner(String id, String name) {}

    /** @param cluster supplies the state of the gateway cluster, or empty for a standalone gateway */
    public ReplicatedEvents(
            Audit audit,
            Supplier<Optional<ClusterStatus>> cluster,
            Consumer<Optional<NamespaceName>> onTakeover,
            Clock clock) {
        this.audit = audit;
        this.cluster = cluster;
        this.onTakeover = onTakeover;
        this.clock = clock;
        this.isInCluster = cluster.get().isPresent();
    }

    boolean isInCluster() {
        return isInCluster;
    }

    @Override
    public void begin(NamespaceName namespace, NamespaceState state, List<LogEntry> history) {
        if (!isInCluster) {
            return;
        }
        NamespaceTimeline timeline = new NamespaceTimeline(namespace.value(), state, clock.instant());
        timelines.put(namespace.value(), timeline);
        try {
            timeline.add(
                    state,
                    history,
                    history.isEmpty() ? _ -> false : new LoggedChanges(audit, namespace, history.size())::contains,
                    clock.instant());
        } catch (IOException e) {
            log.atWarn()
                    .addKeyValue("namespace", namespace)
                    .log("the console cannot list the earlier changes of namespace {}: {}", namespace, e.getMessage());
        }
    }

    @Override
    public void promoted(NamespaceName namespace, NamespaceState state, Ownership ownership) {
        ownBranches.put(namespace, state.branches().current());
    }

    @Override
    public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
        NamespaceTimeline timeline = timelines.get(namespace.value());
        if (timeline != null) {
            long own = ownBranches.getOrDefault(namespace, 0L);
            timeline.add(after, entries, entry -> own != 0 && after.branchOf(entry.revision()) == own, clock.instant());
        }
    }

    @Override
    public void end(NamespaceName namespace) {
        timelines.remove(namespace.value());
        ownBranches.remove(namespace);
        owners.remove(namespace.value());
    }

    /** Records a takeover event for each namespace whose owner has changed since the previous call. */
    public void checkOwners() {
        cluster.get().ifPresent(status -> status.members().forEach(member -> checkOwner(status, member)));
    }

    private void checkOwner(ClusterStatus status, Member member) {
        if (member.nodes().isEmpty()) {
            return; // The gateway is starting, and will advertise its address shortly.
        }
        Owner owner = new Owner(
                member.id(), member.id().equals(status.self()) ? "this gateway" : "gateway " + member.nodes());
        for (String namespace : status.namespacesOf(member.id())) {
            Owner previous = owners.put(namespace, owner);
            NamespaceTimeline timeline = timelines.get(namespace);
            if (timeline != null && previous != null && !previous.id().equals(owner.id())) {
                timeline.addTakeover(clock.instant(), previous.name(), owner.name());
                onTakeover.accept(NamespaceName.parse(namespace));
            }
        }
    }

    /**
     * Returns the events that the query may select, newest first. The events of namespaces that the user may not see are
     * not examined, so they affect neither the result nor how long the query takes (I1).
     */
    Iterator<ReplicatedEvent> candidates(EventQuery query) {
        List<Iterator<? extends ReplicatedEvent>> sequences = timelinesOf(query)
                .flatMap(timeline -> timeline.candidates(query))
                .toList();
        return Streams.stream(Iterators.<ReplicatedEvent>mergeSorted(
                        sequences, Comparator.comparing(ReplicatedEvent::id).reversed()))
                .takeWhile(
                        event -> event.id().number() >= query.filter().period().firstNumber())
                .iterator();
    }

    /** Returns the time before which the query may miss changes that other gateways made, or empty if it misses none. */
    Optional<Instant> completeSince(EventQuery query) {
        return timelinesOf(query)
                .flatMap(timeline -> timeline.completeSince().stream())
                .max(Comparator.naturalOrder())
                .filter(since -> query.mayMatch(EventKind.CHANGE)
                        && query.filter().period().from().stream().allMatch(since::isAfter));
    }

    private Stream<NamespaceTimeline> timelinesOf(EventQuery query) {
        if (!query.filter().reason().isEmpty()) {
            return Stream.empty();
        }
        return query.filter().namespace().map(Set::of).orElse(timelines.keySet()).stream()
                .filter(name -> query.visible().stream().allMatch(visible -> visible.contains(name)))
                .flatMap(name -> Stream.ofNullable(timelines.get(name)));
    }
}
