package io.rollcall.server.registry.liveness;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Lets tests in any package change and inspect a {@link Lease} as the sweeper and the registry's writer would. */
public final class TestLease {
    /** The number of heartbeats from replaced sessions that raise the alarm about a duplicate node. */
    public static final int DUPLICATE_THRESHOLD = DuplicateNodeDetector.EVIDENCE_THRESHOLD;

    private final Leases leases;
    private final Lease lease;

    public TestLease(Leases leases, NamespaceName namespace, NodeId node, long incarnation) {
        this.leases = leases;
        this.lease = leases.find(namespace).find(node, incarnation);
    }

    /** Returns a renewer for a gateway without peers, which delivers deferred outcomes on the completing thread. */
    public static LeaseRenewer renewer(Leases leases) {
        return new LeaseRenewer(leases, RemoteLeases.NONE, Runnable::run, (_, _) -> {});
    }

    /** Sends a heartbeat, and returns a future with whether the lease was renewed. */
    public static CompletableFuture<Boolean> renew(
            Leases leases, NamespaceName namespace, NodeId node, long incarnation) {
        return renewer(leases).renew(namespace, node, incarnation).thenApply(Optional::isPresent);
    }

    /** Returns the nanoseconds since the session's last heartbeat, or empty if this gateway has no lease for it. */
    public static Optional<Long> heartbeatAge(Leases leases, NamespaceName namespace, Session session) {
        return Optional.ofNullable(leases.find(namespace))
                .map(owned -> owned.byNode().get(session.node()))
                .filter(lease -> lease.session().equals(session))
                .map(lease -> lease.heartbeatAge(leases.now()));
    }

    public void seal() {
        lease.sealIf(_ -> true);
    }

    public void unseal() {
        lease.unseal();
    }

    public void end() {
        lease.end(leases.now());
    }

    /** Queues as many heartbeats as a sealed lease can hold, which displaces every heartbeat that was waiting. */
    public void displaceWaitingHeartbeats() {
        for (int i = 0; i < Lease.MAX_WAITERS; i++) {
            lease.renewAsync(leases.now());
        }
    }

    /** Returns the nanoseconds since the last heartbeat. */
    public long heartbeatAge() {
        return lease.heartbeatAge(leases.now());
    }

    public boolean hasBrokenStream() {
        return lease.brokenStream() != null;
    }
}
