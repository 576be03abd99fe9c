package io.rollcall.server.registry.liveness;

import io.rollcall.server.base.config.LeaseSettings;
import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.ApplyLeaseVerdicts;
import io.rollcall.server.registry.ChangeLeaseTimings;
import io.rollcall.server.registry.LeaseVerdict;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the leases of one namespace and submits the resulting node status changes. Each periodic check is called a
 * sweep. If many nodes of the namespace stop sending heartbeats at the same time (a mass failure), a network problem is
 * more likely than a crash of all those nodes. The nodes are then marked as suspected and only a few expire per sweep,
 * so that most keep their leases if the network recovers (T5). For example, in a namespace of 40 nodes:
 *
 * <ul>
 *   <li>If 4 nodes are unresponsive, each expires at its timeout.
 *   <li>If 12 nodes are unresponsive, only one expires per sweep. Normal expiry resumes once fewer than 5 nodes, or
 *       less than 20% of the live nodes, are unresponsive.
 * </ul>
 *
 * <p>Sweeps run only on the sweeper thread. {@link #mayNodesBeReconnecting} may be called from any thread.
 */
final class NamespaceSweep {
    private static final Logger log = LoggerFactory.getLogger(NamespaceSweep.class);

    /**
     * The maximum number of node status changes per commit. All namespaces share the registry's writer thread, so this
     * limit bounds how long one sweep can delay other namespaces. It is also the number of sessions per sweep that get
     * a changed heartbeat interval or node timeout.
     */
    static final int MAX_BATCH_SIZE = 64;

    /**
     * After a restart, a takeover or the loss of a gateway, leases do not expire while nodes are queued for their TLS
     * handshakes. This constant limits how long that protection lasts. Without a limit, a flood of connections could
     * keep crashed nodes from ever expiring.
     */
    static final Duration MAX_RECONNECT_TIME = Duration.ofMinutes(5);

    private final NamespaceRegistry namespace;
    private final Leases leases;
    private final LeaseSettings settings;
    private final LeaseRules rules;
    private final Clock clock;
    private final BooleanSupplier isClosed;
    private boolean isMassFailure;
    private volatile @Nullable Long backlogAt;
    private @Nullable Long gatewayLostAt;

    /**
     * The number of nodes that have sent no heartbeat since another gateway in the gateway cluster became unavailable.
     * While this number keeps falling, {@link #followReconnections} gives the remaining nodes more time. If none of
     * them reconnects for a whole node timeout, they are unlikely to return, and the number is reset to 0.
     */
    private long reconnecting;

    /**
     * The longest node timeout in this namespace as of the last sweep, together with the matching heartbeat interval.
     * It is the maximum of the namespace's setting and the timeouts of all sessions, because a session keeps its old
     * timeout for a while after the setting has been lowered.
     */
    private volatile LeaseTiming longestTiming;

    private CompletableFuture<?> pendingCommit = CompletableFuture.completedFuture(null);

    /** @param isClosed whether the gateway is shutting down, in which case the remaining batches are not submitted */
    NamespaceSweep(
            NamespaceRegistry namespace,
            Leases leases,
            LeaseSettings settings,
            LeaseRules rules,
            Clock clock,
            BooleanSupplier isClosed) {
        this.namespace = namespace;
        this.leases = leases;
        this.settings = settings;
        this.longestTiming = settings.timing(namespace.name());
        this.rules = rules;
        this.clock = clock;
        this.isClosed = isClosed;
    }

    /**
     * A node status change that is due, and the lease to which it applies. If the change is an expiry, the lease stays
     * sealed (renewals are blocked) until the commit succeeds or fails.
     */
    private record Finding(LeaseVerdict verdict, Lease lease) {
        boolean expires() {
            return verdict.kind() == LeaseVerdict.Kind.EXPIRE;
        }

        /**
         * Returns whether this status change should still be committed. A node must not be marked as suspected if it
         * has sent a heartbeat since its lease was checked.
         */
        boolean isStillValid() {
            return verdict.kind() != LeaseVerdict.Kind.SUSPECT || !lease.wasRenewedSinceSuspected();
        }
    }

    /** A node that is still listed as live although its last heartbeat is older than the node timeout. */
    private record Overdue(Node node, Lease lease, long heartbeatAge) {}

    /**
     * Returns a future that completes normally once the status changes from the last sweep have been committed or have
     * failed.
     */
    CompletableFuture<?> whenCommitted() {
        return pendingCommit.handle((_, _) -> true);
    }

    /**
     * Records that new connections are currently queued for their TLS handshakes.
     *
     * <p>After a restart, a takeover or the loss of a gateway, many nodes reconnect at once, and a node that has not
     * sent a heartbeat yet may be waiting in that queue. The timeout of such a node therefore starts only when the
     * queue is gone (T4). This method ignores a queue that forms after the nodes have already had a whole timeout to
     * reconnect.
     */
    void recordHandshakeBacklog() {
        Long promotedAt = leases.promotedAt(namespace.name());
        if (promotedAt == null || !(isRecent(promotedAt) || isRecent(gatewayLostAt))) {
            return;
        }
        if (mayNodesBeReconnecting(promotedAt)) {
            backlogAt = leases.now();
        }
    }

    private boolean isRecent(@Nullable Long time) {
        return time != null && leases.now() - time <= MAX_RECONNECT_TIME.toNanos();
    }

    /**
     * Records that another gateway has been lost, and gives every node a whole timeout to reconnect. Any node may have
     * been sending its heartbeats through that gateway (T4).
     */
    void recordGatewayLoss() {
        leases.all(namespace.name()).forEach(lease -> lease.markReconnecting(leases.now()));
        gatewayLostAt = leases.now();
        backlogAt = leases.now();
        reconnecting = countReconnecting();
    }

    /**
     * Postpones the expiry of leases while nodes are still reconnecting after the loss of a gateway. If any node has
     * reconnected since the last sweep, the remaining nodes get a whole node timeout again. They may be delayed by
     * their own backoff or by a load balancer, which {@link #recordHandshakeBacklog} would not detect.
     */
    private void followReconnections() {
        if (reconnecting == 0 || recentBacklog() == null) {
            reconnecting = 0;
            return;
        }
        long remaining = countReconnecting();
        if (remaining < reconnecting) {
            backlogAt = leases.now();
        }
        reconnecting = remaining;
    }

    private long countReconnecting() {
        return leases.all(namespace.name()).stream()
                .filter(Lease::awaitsFirstHeartbeat)
                .count();
    }

    /**
     * Returns whether the node may be queued for its TLS handshake, and must therefore not expire yet (T4). This
     * protection applies to a node that has sent no heartbeat since a restart, a takeover or the loss of a gateway.
     *
     * <p>It also applies to a node that did reconnect, but whose heartbeat stream has closed again, for example because
     * it is switching to renewed credentials. Such a node may instead have crashed, and the protection would delay
     * marking it as suspected. The node is therefore protected only once it is suspected.
     *
     * <p>Each loss of a gateway starts the protection again, so a gateway that crashes repeatedly could postpone an
     * expiry forever. The protection therefore ends once the node has been silent for {@link #MAX_RECONNECT_TIME} plus
     * its node timeout.
     */
    private boolean mayBeInBacklog(Lease lease, long lastBacklog) {
        return (lease.awaitsFirstHeartbeat() || (lease.isSuspected() && lease.brokenStream() != null))
                && rules.isWithinTimeout(lastBacklog, lease.timing())
                && rules.heartbeatAge(lease)
                        <= MAX_RECONNECT_TIME.plus(lease.timing().nodeTimeout()).toNanos();
    }

    /** Returns when nodes were last known to be delayed in reconnecting. May be called from any thread. */
    long lastBacklogOr(long time) {
        return Objects.requireNonNullElse(backlogAt, time);
    }

    boolean mayNodesBeReconnecting(long promotedAt) {
        return rules.isWithinTimeout(promotedAt, longestTiming) || recentBacklog() != null;
    }

    /**
     * Returns the monotonic time at which nodes were last known to be delayed in reconnecting, or null if that was more
     * than a node timeout ago.
     */
    private @Nullable Long recentBacklog() {
        Long last = backlogAt;
        return last != null && rules.isWithinTimeout(last, longestTiming) ? last : null;
    }

    /** Checks every lease, and submits the resulting status changes to the registry without waiting for the commit. */
    void sweep() {
        leases.forgetReconnected(namespace.name());
        if (!pendingCommit.isDone()) {
            return; // the previous sweep is still being committed, so do not add load to a slow store
        }
        // If the previous sweep's commit has failed, do not adjust any session's heartbeat interval or timeout in this
        // sweep. The failed commit may still take effect, so it is unknown which values are in the store.
        Map<Session, LeaseTiming> timings = pendingCommit.isCompletedExceptionally() ? Map.of() : adjustTimings();
        followReconnections();
        List<Finding> findings = scan(namespace.state());
        List<CompletableFuture<?>> commits = new ArrayList<>();
        if (!findings.isEmpty()) {
            commits.add(commitInBatches(findings));
        }
        if (!timings.isEmpty()) {
            commits.add(namespace.submit(new ChangeLeaseTimings(timings)));
        }
        pendingCommit = CompletableFuture.allOf(commits.toArray(CompletableFuture<?>[]::new))
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        log.atWarn()
                                .addKeyValue("namespace", namespace.name())
                                .setCause(failure)
                                .log("{}: failed to commit lease changes; the next sweep will retry", namespace.name());
                    }
                });
    }

    /**
     * Returns the sessions whose stored heartbeat interval or node timeout must change, with their new values. Returns
     * at most one batch per sweep, so that changing the setting of a large namespace cannot flood the store.
     */
    private Map<Session, LeaseTiming> adjustTimings() {
        Map<Session, LeaseTiming> due = new LinkedHashMap<>();
        LeaseTiming wanted = settings.timing(namespace.name());
        LeaseTiming legacy = settings.legacyTiming(namespace.name());
        LeaseTiming longest = wanted;
        for (Lease lease : leases.all(namespace.name())) {
            Optional<LeaseTiming> next =
                    rules.adjust(lease, lease.session().incarnation().implicit() ? legacy : wanted);
            if (next.isPresent() && due.size() < MAX_BATCH_SIZE) {
                due.put(lease.session(), next.get());
            }
            if (!lease.hasEnded() && lease.timing().timeoutMillis() > longest.timeoutMillis()) {
                longest = lease.timing();
            }
        }
        longestTiming = longest;
        return due;
    }

    /**
     * Submits the status changes in batches, each after the previous batch is committed. If a batch fails, the
     * remaining batches are discarded.
     */
    private CompletableFuture<?> commitInBatches(List<Finding> findings) {
        if (isClosed.getAsBoolean()) {
            release(findings);
            return CompletableFuture.completedFuture(null);
        }
        List<Finding> batch = findings.subList(0, Math.min(MAX_BATCH_SIZE, findings.size()));
        List<Finding> rest = findings.subList(batch.size(), findings.size());
        Instant now = clock.instant();
        List<LeaseVerdict> verdicts = batch.stream()
                .filter(Finding::isStillValid)
                .map(finding -> new LeaseVerdict(
                        finding.verdict().session(),
                        finding.verdict().kind(),
                        now.minusNanos(finding.lease().heartbeatAge(leases.now()))))
                .toList();
        CompletableFuture<Integer> committed = namespace
                .submit(new ApplyLeaseVerdicts(verdicts, now))
                .whenComplete((_, failure) -> release(failure == null ? batch : findings));
        return rest.isEmpty() ? committed : committed.thenCompose(_ -> commitInBatches(rest));
    }

    private void release(List<Finding> settled) {
        settled.stream().filter(Finding::expires).map(Finding::lease).forEach(this::release);
    }

    /**
     * Cleans up after an attempt to expire a lease, during which renewals were blocked. If the session is still live in
     * the registry, allows renewals again. If the session is no longer live, ends the lease.
     */
    private void release(Lease lease) {
        if (namespace.state().live(lease.session()).isPresent()) {
            lease.unseal();
        } else {
            lease.end(leases.now());
        }
    }

    private List<Finding> scan(NamespaceState state) {
        List<Finding> findings = new ArrayList<>();
        List<Overdue> overdue = new ArrayList<>();
        int unresponsive = 0;
        long now = leases.now();
        Long recentBacklog = recentBacklog();
        for (Lease lease : leases.all(namespace.name())) {
            if (rules.canSkip(lease, now)) {
                continue;
            }
            if (lease.isSealed()) {
                // The lease is still sealed (renewals are blocked) although no expiry is being committed. An earlier
                // sweep must have failed after sealing the lease.
                release(lease);
            }
            Node node = state.node(lease.session().node()).orElse(null);
            if (node == null || !node.session().equals(lease.session())) {
                continue;
            }
            unresponsive += node.isLive() && rules.isNearlyOverdue(lease) ? 1 : 0;
            if (node.isLive() && recentBacklog != null && mayBeInBacklog(lease, recentBacklog)) {
                rules.evaluateAfterBacklog(node, lease, recentBacklog)
                        .ifPresent(verdict -> findings.add(new Finding(verdict, lease)));
            } else if (node.isLive() && rules.isOverdue(lease)) {
                overdue.add(new Overdue(node, lease, rules.heartbeatAge(lease)));
            } else {
                rules.evaluate(node, lease).ifPresent(verdict -> findings.add(new Finding(verdict, lease)));
            }
        }
        updateMassFailure(unresponsive, state.liveCount(), overdue.size());
        expire(overdue, isMassFailure ? MassFailure.expiryLimit(state.liveCount()) : overdue.size(), findings);
        return findings;
    }

    private void expire(List<Overdue> overdue, int limit, List<Finding> findings) {
        overdue.sort(Comparator.comparingLong(Overdue::heartbeatAge).reversed());
        for (int i = 0; i < overdue.size(); i++) {
            Overdue candidate = overdue.get(i);
            (i < limit
                            ? rules.evaluate(candidate.node(), candidate.lease())
                            : rules.evaluatePostponed(candidate.node(), candidate.lease()))
                    .ifPresent(verdict -> findings.add(new Finding(verdict, candidate.lease())));
        }
    }

    private void updateMassFailure(int unresponsive, int live, int overdue) {
        boolean meetsThreshold = MassFailure.meetsThreshold(unresponsive, live);
        if (isMassFailure && !meetsThreshold) {
            isMassFailure = false;
            log.atInfo()
                    .addKeyValue("namespace", namespace.name())
                    .log(
                            "{}: the mass failure is over, with {} of {} nodes still unresponsive; normal expiry resumes",
                            namespace.name(),
                            unresponsive,
                            live);
        } else if (!isMassFailure && meetsThreshold && overdue > 0) {
            isMassFailure = true;
            log.atWarn()
                    .addKeyValue("namespace", namespace.name())
                    .log(
                            "{}: {} of {} nodes stopped sending heartbeats at the same time; they are marked as suspected,"
                                    + " and at most {} will expire in each periodic lease check",
                            namespace.name(),
                            unresponsive,
                            live,
                            MassFailure.expiryLimit(live));
        }
    }
}
