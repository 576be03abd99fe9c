package io.rollcall.server.tenant.enroll;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.ApplyLeaseVerdicts;
import io.rollcall.server.registry.LeaseVerdict;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.SessionEnd;
import io.rollcall.server.tenant.enroll.EnrollmentRefusedException.Reason;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.identity.EnrolledIdentity.State;
import io.rollcall.server.tenant.identity.EnrollmentState;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes (forgets) enrolled identities that are no longer used, so that their node IDs become free without an
 * administrator (E6). An identity is never forgotten while it is revoked, holds a lease, or may have an unexpired
 * certificate. Any other identity is <em>unused</em> if it is ephemeral, or if its key has expired.
 *
 * <p>Any unused identity can be forgotten on demand: when a new machine needs its node ID, or when the namespace has no
 * room for another identity. In addition, a periodic sweep forgets an unused ephemeral identity in these cases:
 *
 * <ul>
 * <li>Its node has left, or has never registered.
 * <li>Its node has stopped sending heartbeats without leaving, and at least half of its cluster is still active. If
 *     most of the cluster has stopped too, the nodes may only have lost their connection to the gateway, and may
 *     return. The sweep then keeps the identity until its key expires.
 * </ul>
 *
 * <p>Each renewal of an ephemeral identity is written to its stored record, and a deletion succeeds only if that record
 * is unchanged. An identity that has just renewed at any gateway therefore cannot be deleted. Thread-safe.
 */
public final class IdentityCollector {
    private static final Logger log = LoggerFactory.getLogger(IdentityCollector.class);

    /**
     * Nodes cannot renew while this gateway is down, or while their cluster cannot reach it. After such an outage,
     * ephemeral nodes get this much time to return before their identities are forgotten. That is enough, because
     * clients retry a renewal at least once a minute.
     */
    private static final long RETURN_NANOS = Duration.ofMinutes(2).toNanos();

    /** The maximum number of identities to forget per tenant and sweep, because all tenants share the thread (I4). */
    private static final int MAX_DELETIONS = 200;

    private final EnrollmentState state;
    private final EnrollmentLimits limits;
    private final EnrollmentAudit audit;
    private final Clock clock;
    private final Ticker ticker;
    private volatile @Nullable Registry registry;

    /**
     * The last monotonic time at which this gateway could not store renewals, because it was starting, its store was
     * failing or its state was outdated.
     */
    private volatile long unavailableAt;

    /**
     * What the last sweep observed for each ephemeral identity, by namespace and key fingerprint. Guarded by
     * {@code this}.
     */
    private Map<String, Sighting> sightings = Map.of();

    /**
     * What the periodic sweeps have observed about the cluster of one ephemeral node.
     *
     * @param clusterSize the number of live nodes in the cluster when this node was last active
     * @param cutOffAt the last monotonic time at which fewer than half of {@code clusterSize} nodes were active. So few
     *     active nodes suggest that the cluster had lost its connection to the gateway
     */
    private record Sighting(int clusterSize, long cutOffAt) {}

    IdentityCollector(
            EnrollmentState state, EnrollmentLimits limits, EnrollmentAudit audit, Clock clock, Ticker ticker) {
        this.state = state;
        this.limits = limits;
        this.audit = audit;
        this.clock = clock;
        this.ticker = ticker;
    }

    /** Provides the registry, which shows whether a node holds a lease. No identity is forgotten before this call. */
    public void attach(Registry opened) {
        unavailableAt = ticker.read();
        registry = opened;
    }

    /**
     * The number of identities that count against a namespace's limit, and that limit. Unused identities do not count,
     * because they are forgotten when room is needed.
     */
    public record Usage(long used, long limit) {}

    /** Returns how many identities a namespace has in use, or empty if it is not a managed namespace. Never blocks. */
    public Optional<Usage> usage(String name) {
        return state.namespaces().find(name).map(this::usage);
    }

    private Usage usage(ManagedNamespace namespace) {
        long used = state.identities().all(namespace.ref()).stream()
                .filter(identity -> !isUnused(namespace, identity))
                .count();
        return new Usage(used, limits.maxIdentities(namespace.ref()));
    }

    /** Returns the nodes that the namespace's supervisors have listed as members of their cluster. Never blocks. */
    Set<IdentityName> listedMembers(ManagedNamespace namespace) {
        return registryOf(namespace.ref()).stream()
                .flatMap(nodes -> nodes.state().listedMemberIds().stream())
                .filter(id -> id >= 0)
                .map(IdentityName::node)
                .collect(Collectors.toSet());
    }

    /** Returns the nodes that a restored gateway has refused, and that need their IDs for their readmission (B11). */
    Set<IdentityName> awaitingReadmission(ManagedNamespace namespace) {
        return registryOf(namespace.ref())
                .flatMap(nodes -> nodes.state().bootstrap().restored())
                .stream()
                .flatMap(restored -> restored.refusedIds().stream())
                .map(IdentityName::node)
                .collect(Collectors.toSet());
    }

    /** Checks that the namespace may have one more identity, and forgets an unused one if that is necessary. */
    void makeSpace(ManagedNamespace namespace) throws IOException, EnrollmentRefusedException {
        long max = limits.maxIdentities(namespace.ref());
        if (state.identities().all(namespace.ref()).size() >= max
                && (usage(namespace).used() >= max
                        || reclaim(namespace, _ -> true).isEmpty())) {
            throw Reason.NO_FREE_NODE_ID.because(namespace.name() + " has reached its limit of " + max + " enrolled"
                    + " identities; remove unused ones with 'rollcall node remove " + namespace.name()
                    + " ID', or raise quota-nodes");
        }
        if (!state.identities().hasRoom(namespace.ref())
                && reclaim(namespace, _ -> true).isEmpty()) {
            throw Reason.TOO_MANY_REQUESTS.because(namespace.name() + " has used its share of the gateway's memory");
        }
    }

    /** Forgets the matching identity that has been unused the longest, if there is one, and returns its name. */
    Optional<IdentityName> reclaim(ManagedNamespace namespace, Predicate<IdentityName> filter) throws IOException {
        Optional<EnrolledIdentity> oldest = state.identities().all(namespace.ref()).stream()
                .filter(identity -> filter.test(identity.name()) && isUnused(namespace, identity))
                .min(Comparator.comparing(EnrolledIdentity::renewedAt));
        if (oldest.isPresent()) {
            forget(oldest.get(), "its credentials had expired, and another machine needed its place");
        }
        return oldest.map(EnrolledIdentity::name);
    }

    private boolean isUnused(ManagedNamespace namespace, EnrolledIdentity identity) {
        if (identity.revocation() != null
                || registryOf(identity.namespace()).isEmpty()
                || node(identity).filter(Node::isLive).isPresent()) {
            return false;
        }
        if (!identity.ephemeral()) {
            return state.renewals().withLastRenewal(identity).state(clock.instant()) == State.EXPIRED;
        }
        Instant expiry = state.renewals().lastExpiry(namespace, identity, identity.renewedAt());
        return clock.instant().isAfter(expiry) && ticker.read() - unavailableAt > RETURN_NANOS;
    }

    /**
     * Forgets the ephemeral identities whose nodes are gone, in the namespaces that this gateway owns. In the other
     * namespaces, this method forgets nothing, but still records how many nodes are active. If this gateway takes over
     * such a namespace, it needs that history to tell a node that is gone from a cluster that has only lost its
     * connection to the gateway.
     */
    synchronized void sweep() {
        Registry opened = Objects.requireNonNull(registry);
        if (opened.storeHealth().failure().isPresent()
                || !opened.freshness().age().isZero()) {
            unavailableAt = ticker.read();
        }
        Map<String, Sighting> latest = new HashMap<>();
        Map<String, List<EnrolledIdentity>> unused = new HashMap<>();
        for (List<EnrolledIdentity> identities : state.identities().ephemeralByNamespace()) {
            registryOf(identities.getFirst().namespace()).ifPresent(nodes -> {
                List<EnrolledIdentity> gone = findGone(nodes.state(), identities, latest);
                state.namespaces()
                        .find(nodes.name().value())
                        .filter(namespace -> nodes.isOwner()
                                && namespace.ref().equals(identities.getFirst().namespace()))
                        .ifPresent(namespace -> unused.put(namespace.name(), findUnused(namespace, gone)));
            });
        }
        sightings = latest;
        forgetUnused(limits.limitPerTenant(unused, MAX_DELETIONS));
    }

    /**
     * Returns the identities whose nodes are gone. If a node stopped sending heartbeats together with most of its
     * cluster, it does not count as gone, because the cluster may only have lost its connection to the gateway. This
     * method also adds a new {@code Sighting} for each identity to {@code latest}.
     */
    private List<EnrolledIdentity> findGone(
            NamespaceState nodes, List<EnrolledIdentity> identities, Map<String, Sighting> latest) {
        long now = ticker.read();
        long active = nodes.readyNodes()
                .filter(node -> node.status() == NodeStatus.ACTIVE)
                .count();
        List<EnrolledIdentity> gone = new ArrayList<>();
        for (EnrolledIdentity identity : identities) {
            NodeId id = NodeId.of(identity.name().nodeId().orElseThrow());
            String key = identity.namespace().key(identity.key());
            // To detect that most of the node's cluster has gone silent, compare the number of active nodes with the
            // cluster's size when this node was last active. If no earlier sweep has seen the node, as after a restart
            // of the gateway, that size is unknown. Assume then that the cluster consisted of all ephemeral identities
            // of the namespace.
            Sighting before = sightings.getOrDefault(key, new Sighting(identities.size(), now));
            boolean isActive = nodes.node(id)
                    .filter(node -> node.status() == NodeStatus.ACTIVE)
                    .isPresent();
            int size = isActive ? nodes.liveCount() : before.clusterSize();
            long cutOffAt = 2 * active < size ? now : before.cutOffAt();
            latest.put(key, new Sighting(size, cutOffAt));

            List<SessionEnd> ended = nodes.endedSessions().of(id);
            boolean hasLeft = ended.isEmpty() || ended.getFirst().reason().isRemoval();
            if (nodes.live(id).isEmpty()
                    && (hasLeft || now - cutOffAt > RETURN_NANOS || identity.state(clock.instant()) == State.EXPIRED)) {
                gone.add(identity);
            }
        }
        return gone;
    }

    private List<EnrolledIdentity> findUnused(ManagedNamespace namespace, List<EnrolledIdentity> gone) {
        return gone.stream()
                .filter(identity -> isUnused(namespace, identity))
                .limit(MAX_DELETIONS)
                .toList();
    }

    private void forgetUnused(List<EnrolledIdentity> unused) {
        Set<String> failed = new HashSet<>();
        for (EnrolledIdentity identity : unused) {
            String namespace = identity.namespace().name();
            try {
                if (!failed.contains(namespace)) {
                    forget(identity, "it was ephemeral, its node was gone, and its last certificate had expired");
                }
            } catch (IOException e) {
                failed.add(namespace);
                log.atInfo()
                        .addKeyValue("namespace", namespace)
                        .log("An ephemeral identity is kept until the next sweep: {}", e.getMessage());
            }
        }
    }

    private void forget(EnrolledIdentity identity, String cause) throws IOException {
        Optional<Node> failed = node(identity).filter(node -> !node.isLive());
        audit.forget(identity, cause, () -> state.identities().delete(identity));
        // If the identity's node is still listed as failed, remove it from the node list. The next machine that gets
        // this node ID would otherwise appear to have failed. If the removal does not succeed, the entry still
        // disappears after the time set by failed-retention.
        failed.map(node -> List.of(new LeaseVerdict(node.session(), LeaseVerdict.Kind.FORGET)))
                .ifPresent(verdicts -> registryOf(identity.namespace())
                        .ifPresent(nodes -> nodes.submit(new ApplyLeaseVerdicts(verdicts, clock.instant()))));
    }

    private Optional<Node> node(EnrolledIdentity identity) {
        OptionalInt id = identity.name().nodeId();
        return id.isEmpty()
                ? Optional.empty()
                : registryOf(identity.namespace())
                        .flatMap(nodes -> nodes.state().node(NodeId.of(id.getAsInt())));
    }

    /**
     * Returns the registry of a namespace, or empty while that namespace is not served, for example
     * because its data is damaged.
     */
    Optional<NamespaceRegistry> registryOf(Ref namespace) {
        return Optional.ofNullable(registry).flatMap(opened -> opened.find(new NamespaceName(namespace.name())));
    }
}
