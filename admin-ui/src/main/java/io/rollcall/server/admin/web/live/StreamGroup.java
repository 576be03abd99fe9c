package io.rollcall.server.admin.web.live;

import com.google.common.collect.Sets;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.RoleBindings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A group of server-sent event streams that all receive the same events. Streams share a group if they subscribe to the
 * same namespaces and their users have the same roles.
 *
 * <p>Each event carries a single revision. If the group subscribes to several namespaces, this is the sum of their
 * revisions. The group keeps the latest summary of each namespace, so it can update that sum without reading the
 * unchanged namespaces.
 *
 * <p>Guarded by the lock of {@link ChangeBroadcaster}, but a closing stream removes itself without that lock.
 */
final class StreamGroup {
    private static final int MAX_NAMES_PER_EVENT = 50;

    private final Scope scope;
    private final Set<EventStream> streams = ConcurrentHashMap.newKeySet();
    private final Map<String, NamespaceSummary> reported = new HashMap<>();
    private final SortedSet<String> pendingChanges = new TreeSet<>();
    private final long minIntervalNanos;
    private AdminFacade gateway;
    private long nextEventTime;
    private long revision;
    private long nodeCount;
    /**
     * Whether the group's pages may be showing the warning that the gateway's state is stale. If so, they need a
     * refresh to update or remove that warning.
     */
    private boolean hasBanner;

    /**
     * Creates a group that has no streams yet.
     *
     * @param gateway a facade that has the roles in {@code scope}, through which the group reads namespaces
     * @param minIntervalNanos the minimum interval between two change events, in nanoseconds
     * @param now the current time on the monotonic clock, in nanoseconds
     */
    StreamGroup(Scope scope, AdminFacade gateway, long minIntervalNanos, long now) {
        this.scope = scope;
        this.gateway = gateway;
        this.minIntervalNanos = minIntervalNanos;
        this.nextEventTime = now;
    }

    /**
     * The namespaces to which a group's streams are subscribed.
     *
     * @param namespace a single namespace, or empty for every namespace that the streams' users may view
     */
    record Scope(RoleBindings granted, Optional<String> namespace) {}

    Stream<EventStream> streams() {
        return streams.stream();
    }

    boolean isEmpty() {
        return streams.isEmpty();
    }

    /**
     * Creates a stream in this group. Its first event is "hello", with the revision of the subscribed namespaces.
     */
    EventStream open(BooleanSupplier isPermitted, Runnable onClose, boolean isStale) {
        gateway = gateway.refreshed();
        List<NamespaceSummary> followed = scope.namespace()
                .map(name -> gateway.summary(name).stream().toList())
                .orElseGet(gateway::summaries);
        followed.forEach(summary -> updateSummary(summary.name(), summary));
        hasBanner |= isStale;
        EventStream stream = new EventStream(SseEvents.event("hello", revision), isPermitted, closed -> {
            streams.remove(closed);
            onClose.run();
        });
        streams.add(stream);
        return stream;
    }

    /**
     * Queues the changed namespaces for this group's next change event. Namespaces to which the group is not subscribed
     * are ignored.
     */
    void queueChanges(Set<String> changed) {
        Set<String> subscribed = scope.namespace()
                .<Set<String>>map(name -> Sets.intersection(Set.of(name), changed))
                .orElse(changed);
        if (subscribed.isEmpty()) {
            return;
        }
        gateway = gateway.refreshed();
        // When a namespace is deleted, the members of its team lose their permission to view it. Their open pages must
        // still refresh to remove the namespace, so also queue the names that this group has reported before.
        subscribed.stream()
                .filter(name -> gateway.access().canView(name) || reported.containsKey(name))
                .forEach(name -> pendingChanges.add(name));
    }

    /**
     * Sends a change event if changes are queued and the minimum interval has elapsed. If no changes are queued, this
     * method may send an "age" event instead, which prompts pages to refresh relative times such as "6 s ago".
     *
     * @param isAgeRefreshDue whether the relative times on pages that show nodes are due for a refresh
     * @param now the current time on the monotonic clock, in nanoseconds
     */
    void notifyStreams(boolean isAgeRefreshDue, boolean isStale, long now) {
        hasBanner |= isStale;
        if (pendingChanges.isEmpty()) {
            if (isAgeRefreshDue && (nodeCount > 0 || hasBanner)) {
                hasBanner = isStale;
                send(SseEvents.event("age", revision));
            }
        } else if (now - nextEventTime >= 0) {
            pendingChanges.forEach(
                    name -> updateSummary(name, gateway.summary(name).orElse(null)));
            send(SseEvents.changed(
                    pendingChanges.stream().limit(MAX_NAMES_PER_EVENT).toList(), revision));
            pendingChanges.clear();
            nextEventTime = now + minIntervalNanos;
        }
    }

    private void send(String event) {
        streams.forEach(stream -> stream.offer(event));
    }

    /**
     * Replaces the cached summary of a namespace, and updates the group's running totals of revisions and nodes.
     *
     * @param current the namespace's current summary, or null if the namespace does not exist
     */
    private void updateSummary(String name, @Nullable NamespaceSummary current) {
        NamespaceSummary previous = current == null ? reported.remove(name) : reported.put(name, current);
        revision += (current == null ? 0 : current.revision()) - (previous == null ? 0 : previous.revision());
        nodeCount += (current == null ? 0 : current.nodes()) - (previous == null ? 0 : previous.nodes());
    }
}
