package io.rollcall.server.tenant.deletion;

import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.EndedSessions;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Restored;
import io.rollcall.server.registry.SessionEnd;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.health.Health;
import io.rollcall.server.tenant.identity.EnrollmentState;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.text.Durations;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a throwaway namespace has been idle for long enough to be deleted (E7). These functions perform no
 * I/O and read no clock.
 *
 * <p>For example, assume that the namespace may be idle for one hour, the nodes' certificates are valid until 18:00,
 * and the last node disappears at 12:00:
 *
 * <ul>
 * <li>If the node deregistered, the namespace is deleted at 13:00.
 * <li>If the node's lease expired, the namespace is deleted at 18:00. The node may have merely lost its connection to
 *     the gateway, and can return while its certificate is valid.
 * <li>If the node's lease expired, and certificates last for eight hours, the namespace also stays until 20:00. This
 *     grace period is measured on the monotonic clock, because a jump of the wall clock can both silence the node and
 *     make its certificate expire.
 * <li>If the node is a member with a disk, the namespace stays until an operator retires that member, and is deleted an
 *     hour later.
 * </ul>
 */
public final class IdleRule {
    /**
     * If more than this time passes between two checks of a namespace, its idle timer restarts. Such a gap suggests
     * that the gateway process was paused. Nodes cannot reach a paused gateway, so their absence does not show that the
     * namespace is idle.
     */
    static final Duration MAX_GAP = Duration.ofSeconds(30);

    private IdleRule() {}

    /**
     * The reason to keep the namespace, or {@code DELETE} if there is none. If several reasons apply, the one that is
     * listed first is used.
     */
    enum Verdict {
        UNKNOWN,
        IN_USE,
        EXPECTS_MEMBERS,
        REFUSES_NODES,
        SILENT,
        WAITING,
        DELETE
    }

    /** The latest certificate of an identity that is not revoked. */
    record Certificate(IdentityName identity, Instant issuedAt, Instant expiresAt, Duration lifetime) {}

    /**
     * The times that the owner of a namespace has measured on the monotonic clock, so that a jump of the wall clock
     * cannot hasten a deletion.
     *
     * @param idle how long the namespace has been idle
     * @param sinceLeaseExpiry how long the owner has observed the namespace without seeing a lease expire
     */
    record Elapsed(Duration idle, Duration sinceLeaseExpiry) {
        static final Elapsed ZERO = new Elapsed(Duration.ZERO, Duration.ZERO);

        /** Returns the times at the second of two consecutive observations, which are {@code gap} apart. */
        Elapsed advance(Observation before, Observation after, Duration gap) {
            if (!isUninterrupted(before, after, gap)) {
                return ZERO;
            }
            return new Elapsed(
                    hasStayedIdle(before, after) ? idle.plus(gap) : Duration.ZERO,
                    hasLeaseExpired(before, after) ? Duration.ZERO : sinceLeaseExpiry.plus(gap));
        }
    }

    /**
     * What the gateway knows about a namespace when it checks whether the namespace is idle.
     *
     * @param idleRestarts see {@link ManagedNamespace#idleRestarts}
     * @param time the wall-clock time of the check. It is used only to tell whether certificates have expired, and not
     *     to measure the idle time.
     */
    record Observation(ClusterHealth cluster, List<Certificate> certificates, long idleRestarts, Instant time) {
        static Observation of(
                ClusterHealth cluster, ManagedNamespace namespace, EnrollmentState enrollment, Instant time) {
            if (cluster.state().liveCount() > 0) {
                // A namespace with a live node is not idle, whatever its certificates are. Skip the scan of its
                // identities, which would otherwise run every second.
                return new Observation(cluster, List.of(), namespace.idleRestarts(), time);
            }
            List<Certificate> certificates = enrollment.identities().all(namespace.ref()).stream()
                    .filter(identity -> identity.revocation() == null)
                    .map(identity -> new Certificate(
                            identity.name(),
                            identity.renewedAt(),
                            enrollment.renewals().lastExpiry(namespace, identity, identity.renewedAt()),
                            identity.lifetimeIn(namespace)))
                    .toList();
            return new Observation(cluster, certificates, namespace.idleRestarts(), time);
        }

        /** Returns the nodes that may be running a cluster that the restored namespace does not know (B11). */
        private List<Integer> refusedIds() {
            return cluster.state()
                    .bootstrap()
                    .restored()
                    .map(Restored::refusedIds)
                    .orElse(List.of());
        }

        private Set<Map.Entry<IdentityName, Instant>> issuances() {
            return certificates.stream()
                    .map(certificate -> Map.entry(certificate.identity(), certificate.issuedAt()))
                    .collect(Collectors.toSet());
        }

        /** Returns the certificates of the nodes that may still be running, although they no longer hold a lease. */
        private Stream<Certificate> silentCertificates() {
            return certificates.stream()
                    .filter(certificate -> certificate.identity().nodeId().stream()
                            .anyMatch(node -> silentSession(NodeId.of(node)).isPresent()));
        }

        private Instant silentUntil() {
            return silentCertificates()
                    .map(Certificate::expiresAt)
                    .max(Comparator.naturalOrder())
                    .orElse(Instant.MIN);
        }

        private Duration gracePeriod() {
            return silentCertificates()
                    .map(Certificate::lifetime)
                    .max(Comparator.naturalOrder())
                    .orElse(Duration.ZERO);
        }

        /** Returns the node's last ended session, unless the node is known to have stopped. */
        private Optional<Incarnation> silentSession(NodeId node) {
            return cluster.state().endedSessions().of(node).stream()
                    .findFirst()
                    .filter(end -> !end.reason().isRemoval() || end.expiredMember() != null)
                    .map(SessionEnd::incarnation);
        }
    }

    /**
     * Returns whether this gateway has served the namespace for the whole time between two observations. If another
     * gateway has owned the namespace in the meantime, the history branch has changed.
     */
    private static boolean isUninterrupted(Observation before, Observation after, Duration gap) {
        return before.cluster().health() != Health.UNKNOWN
                && after.cluster().health() != Health.UNKNOWN
                && gap.compareTo(MAX_GAP) <= 0
                && before.cluster().state().branches().current()
                        == after.cluster().state().branches().current();
    }

    private static boolean hasLeaseExpired(Observation before, Observation after) {
        EndedSessions ended = after.cluster().state().endedSessions();
        return !ended.equals(before.cluster().state().endedSessions())
                && ended.byNode().keySet().stream()
                        .anyMatch(node -> after.silentSession(node).isPresent()
                                && !after.silentSession(node).equals(before.silentSession(node)));
    }

    /**
     * Returns whether the namespace has been idle for the whole time between two observations. If not, its idle timer
     * restarts.
     *
     * <p>Comparing the two observations also reveals what happened between them. If a node has registered and left
     * again, the list of ended sessions has changed.
     *
     * <p>Resetting the namespace or retiring a member also counts as activity. Otherwise, an operator who did so by
     * mistake could cause an immediate deletion.
     */
    private static boolean hasStayedIdle(Observation before, Observation after) {
        NamespaceState earlier = before.cluster().state();
        NamespaceState later = after.cluster().state();
        return earlier.liveCount() == 0
                && later.liveCount() == 0
                && earlier.bootstrap().epoch() == later.bootstrap().epoch()
                && earlier.endedSessions().equals(later.endedSessions())
                && before.idleRestarts() == after.idleRestarts()
                && before.issuances().containsAll(after.issuances());
    }

    static Verdict decide(Observation seen, Elapsed elapsed, Duration idleTime) {
        if (seen.cluster().health() == Health.UNKNOWN) {
            return Verdict.UNKNOWN;
        } else if (seen.cluster().state().liveCount() > 0) {
            return Verdict.IN_USE;
        } else if (!seen.cluster().membersWithDisks().isEmpty()) {
            return Verdict.EXPECTS_MEMBERS;
        } else if (!seen.refusedIds().isEmpty()) {
            return Verdict.REFUSES_NODES;
        } else if (!seen.time().isAfter(seen.silentUntil())
                || elapsed.sinceLeaseExpiry().compareTo(seen.gracePeriod()) < 0) {
            return Verdict.SILENT;
        }
        return elapsed.idle().compareTo(idleTime) < 0 ? Verdict.WAITING : Verdict.DELETE;
    }

    /**
     * Returns a few sentences that explain why a throwaway namespace has not been deleted yet, or empty if the
     * namespace is not a throwaway namespace.
     */
    public static Optional<String> explain(
            ClusterHealth cluster, ManagedNamespace namespace, EnrollmentState enrollment, Instant now) {
        return namespace.idleTime().map(time -> explain(Observation.of(cluster, namespace, enrollment, now), time));
    }

    /**
     * Describes why the namespace has not been deleted yet. The text does not say when the deletion is due, because any
     * gateway may produce it, and only the namespace's owner has the idle timer.
     */
    private static String explain(Observation seen, Duration idleTime) {
        String state = switch (decide(seen, Elapsed.ZERO, idleTime)) {
            case UNKNOWN -> "Its health is unknown at this gateway.";
            case IN_USE -> "It is in use.";
            case EXPECTS_MEMBERS ->
                "It stays because its cluster still expects "
                        + Issue.naming(seen.cluster().membersWithDisks())
                        + ", whose data may be on disk. If that data is no longer needed, remove each expected"
                        + " node, or delete the namespace.";
            case REFUSES_NODES ->
                "It stays because the restored gateway has refused " + Issue.naming(seen.refusedIds())
                        + ", where a cluster may be running. If none is, reset or delete the namespace.";
            case SILENT ->
                "It stays at least until " + seen.silentUntil().truncatedTo(ChronoUnit.SECONDS)
                        + ", when the certificates of its silent nodes expire, and for "
                        + Durations.format(seen.gracePeriod())
                        + " after their leases have expired. They may only have lost the gateway.";
            case WAITING, DELETE -> "It is idle now.";
        };
        return "This namespace is deleted after " + Durations.format(idleTime)
                + " without a lease, enrollment, renewal or new join token. " + state;
    }
}
