package io.rollcall.server.admin.web.live;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.rollcall.server.access.https.limits.FairPool;
import io.rollcall.server.access.https.limits.FairPool.Permit;
import io.rollcall.server.access.https.limits.LimitExceededException;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.base.threads.SharedTimer;
import io.rollcall.server.base.threads.ThreadHeartbeat;
import io.rollcall.server.registry.Freshness;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends a server-sent event to open console pages when a namespace has changed. The event does not describe the change;
 * it only prompts the page to refresh. The names of changed namespaces are collected in a set, and a periodic task
 * drains that set. Each run of the task is called a tick.
 *
 * <pre>
 *  any thread:       a namespace changes ──► its name is added to the set (returns immediately)
 *  on every tick:    the set is drained ──► one event per StreamGroup ──► each EventStream ──► browser
 * </pre>
 *
 * <p>The cost of a tick depends on the number of changed namespaces and the number of streams that subscribe to those
 * namespaces. A single thread runs the ticks, but any thread may add streams or report changes.
 */
public final class ChangeBroadcaster implements AutoCloseable {

    private static final int MAX_STREAMS_PER_USER = 50;
    private static final int MAX_STREAMS_PER_TENANT = 100;

    private final Freshness freshness;
    private final Tenants tenants;
    private final FairPool openStreams;
    private final LiveTimings timings;
    private final Ticker ticker;
    private final Set<String> changed = ConcurrentHashMap.newKeySet();
    private final Map<StreamGroup.Scope, StreamGroup> groups = new HashMap<>(); // guarded by this
    private final AtomicLong tick = new AtomicLong();
    private final Map<String, Long> lastChangeTicks = new ConcurrentHashMap<>();
    private volatile long lastAgeRefreshTick;
    private final SharedTimer scheduler = new SharedTimer("console-live");
    private final ScheduledFuture<?> tickTask;
    private long lastAgeRefresh;
    private long lastPing;

    /** @param ticker measures the intervals between events. The ticks themselves run in real time. */
    public ChangeBroadcaster(Freshness freshness, Tenants tenants, LiveTimings timings, Ticker ticker) {
        this.tenants = tenants;
        this.freshness = freshness;
        this.openStreams =
                new FairPool("open console pages", MAX_STREAMS_PER_USER, MAX_STREAMS_PER_TENANT, timings.maxStreams());
        this.timings = timings;
        this.ticker = ticker;
        this.lastAgeRefresh = ticker.read();
        this.lastPing = lastAgeRefresh;
        this.tickTask = scheduler.repeat(this::tickOnce, timings.tickInterval());
    }

    /** Marks a namespace as changed. Never blocks. */
    public void changed(String namespace) {
        changed.add(namespace);
    }

    public ThreadHeartbeat threadHeartbeat() {
        return scheduler.heartbeat();
    }

    /**
     * Returns a number that increases whenever the pages of a user with these roles may be out of date. A cached
     * rendering of a page is valid only while the number is unchanged. Changes in namespaces that the user may not see
     * do not increase it. Otherwise, the user could detect those changes by observing when a page is rendered again
     * (I1).
     */
    public long tick(RoleBindings access) {
        if (access.canViewAll()) {
            return tick.get();
        }
        return access.namespaces().keySet().stream()
                .mapToLong(name -> lastChangeTicks.getOrDefault(name, 0L))
                .reduce(lastAgeRefreshTick, Math::max);
    }

    /**
     * Creates an event stream for the given user or API client and sends the current revision as the stream's first
     * event.
     *
     * @throws LimitExceededException if too many streams are already open
     */
    synchronized EventStream openStream(Viewer viewer, Optional<String> namespace) {
        Permit permit = openStreams.acquire(viewer.facade().granted().caller(viewer.name(), tenants), 1);
        StreamGroup group = groups.computeIfAbsent(
                new StreamGroup.Scope(viewer.facade().granted(), namespace),
                scope -> new StreamGroup(
                        scope, viewer.facade(), timings.minEventInterval().toNanos(), ticker.read()));
        try {
            return group.open(viewer.isValid(), permit::close, !freshness.age().isZero());
        } catch (RuntimeException | Error e) {
            permit.close();
            throw e;
        }
    }

    private synchronized List<EventStream> streams() {
        return groups.values().stream().flatMap(StreamGroup::streams).toList();
    }

    /** Runs an additional tick. The result completes when the changes that are marked now have been processed. */
    public CompletableFuture<Void> tickNow() {
        return CompletableFuture.runAsync(this::tickOnce, scheduler);
    }

    private void tickOnce() {
        boolean isBehind = freshness.isBehind();
        streams().stream().filter(stream -> isBehind || !stream.isPermitted()).forEach(EventStream::close);
        long now = ticker.read();
        boolean isAgeRefreshDue =
                now - lastAgeRefresh >= timings.ageRefreshInterval().toNanos();
        Set<String> names = Sets.newHashSet(Iterables.consumingIterable(changed));
        if (isAgeRefreshDue) {
            lastAgeRefresh = now;
        }
        if (isAgeRefreshDue || !names.isEmpty()) {
            // Invalidate cached pages before notifying any stream, so that a browser that refreshes in response to an
            // event gets a page that includes the changes.
            long current = tick.incrementAndGet();
            names.forEach(name -> lastChangeTicks.put(name, current));
            if (isAgeRefreshDue) {
                // The method tick() never returns less than lastAgeRefreshTick, so entries of lastChangeTicks up to
                // that value no longer affect its result. Remove them, so that the map does not keep the names of
                // deleted namespaces.
                lastChangeTicks.values().removeIf(changedAt -> changedAt <= lastAgeRefreshTick);
                lastAgeRefreshTick = current;
            }
        }
        broadcast(names, isAgeRefreshDue, now);
        if (now - lastPing >= timings.pingInterval().toNanos()) {
            lastPing = now;
            streams().forEach(EventStream::ping);
        }
    }

    private synchronized void broadcast(Set<String> names, boolean isAgeRefreshDue, long now) {
        groups.values().removeIf(StreamGroup::isEmpty);
        // Queue the changes in every stream group before notifying any group. If notifyStreams() throws, the changes
        // remain queued for the next run of the periodic task.
        groups.values().forEach(group -> group.queueChanges(names));
        groups.values()
                .forEach(group ->
                        group.notifyStreams(isAgeRefreshDue, !freshness.age().isZero(), now));
    }

    @Override
    public void close() {
        tickTask.cancel(false);
        scheduler.shutdown();
        streams().forEach(EventStream::close);
    }
}
