package io.rollcall.server.cluster.ownership;

import io.rollcall.server.cluster.membership.GatewayLease;
import io.rollcall.server.cluster.membership.MemberPublisher;
import io.rollcall.server.cluster.membership.Membership;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.etcd.EtcdException;
import io.rollcall.server.store.etcd.EtcdStore;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this gateway in the gateway cluster. Five times per second, the loop renews the gateway's etcd lease, claims or
 * releases slots, and publishes the gateway's membership record. Thread-safe.
 */
public final class OwnershipLoop {
    private static final Logger log = LoggerFactory.getLogger(OwnershipLoop.class);
    private static final Duration TICK = Duration.ofMillis(200);
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(1);

    private final EtcdStore store;
    private final SlotClaimer slots;
    private final Membership membership;
    private final GatewayLease lease;
    private final MemberPublisher publisher;
    private final ScheduledExecutorService timer;
    private boolean didTickSucceed = true; // accessed only by the timer's thread
    private Future<?> startupRenewals = CompletableFuture.completedFuture(null); // accessed only during the startup

    /** @param timer a dedicated thread, because the loop can block on etcd for seconds */
    public OwnershipLoop(
            EtcdStore store,
            SlotClaimer slots,
            Membership membership,
            GatewayLease lease,
            MemberPublisher publisher,
            ScheduledExecutorService timer) {
        this.store = store;
        this.slots = slots;
        this.membership = membership;
        this.lease = lease;
        this.publisher = publisher;
        this.timer = timer;
    }

    /**
     * Keeps renewing this gateway's etcd lease during startup, until {@link #join} is called. Startup includes loading
     * the registry, which can take longer than the lease's TTL.
     *
     * <p>The lease reserves this gateway's ID. If the lease expired, another gateway that was started from a copy of
     * this data directory could take the same ID.
     */
    public void keepLeaseUntilJoin() {
        startupRenewals = timer.scheduleWithFixedDelay(this::renewLease, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void renewLease() {
        try {
            lease.renew();
        } catch (EtcdException e) {
            log.debug("cannot renew this gateway's etcd lease; will retry shortly", e);
        }
    }

    /** Starts the loop. Then waits up to 10 seconds until this gateway or any other gateway owns some namespaces. */
    public void join(Registry registry) {
        startupRenewals.cancel(false);
        timer.scheduleWithFixedDelay(this::tickAndLog, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
        long deadline = System.nanoTime() + JOIN_TIMEOUT.toNanos();
        try {
            while (!registry.ownsAnySlot() && !isOwnedByPeer() && System.nanoTime() < deadline) {
                Thread.sleep(5);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isOwnedByPeer() {
        return slots.owners().stream().anyMatch(owner -> !owner.equals(membership.self()));
    }

    /** Runs one round of the loop. Blocks while it calls etcd. */
    void tick() throws IOException {
        if (store.isReplicating()) {
            slots.tick();
        }
        // Check isReplicating() again. While the call above was blocked, the etcd watch may have detected that etcd
        // was rolled back to an earlier state. This gateway must then no longer write to etcd.
        if (store.isReplicating()) {
            publisher.publish(slots.hasSteppedDown(), store.appliedRevision());
        }
    }

    private void tickAndLog() {
        try {
            tick();
            if (!didTickSucceed) {
                log.info("this gateway can update its lease and membership record in etcd again");
            }
            didTickSucceed = true;
        } catch (IOException e) {
            if (didTickSucceed) {
                log.warn("cannot update this gateway's lease, slots or membership record: {}", e.getMessage());
            }
            didTickSucceed = false;
        }
    }

    /**
     * Returns whether this gateway is cut off from the gateway cluster. That is the case if it no longer applies the
     * changes from etcd, cannot renew its etcd lease, or has given up its namespaces because it cannot reach other
     * gateways.
     */
    public boolean isIsolated() {
        return !store.isReplicating() || !lease.isRenewed() || slots.hasSteppedDown();
    }

    /**
     * Hands this gateway's namespaces over to the other gateways, blocking for at most two seconds. Afterwards, this
     * gateway still serves and forwards requests from nodes.
     */
    public void leave() {
        publisher.reportLeaving();
        try {
            // Publish this gateway's status so that the other gateways learn about the shutdown. Stop waiting if etcd
            // is slow.
            CompletableFuture.runAsync(this::tickAndLog, timer)
                    .completeOnTimeout(null, LEAVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .get();
            // If no other gateway can take over, keep the namespaces and let in-flight calls complete.
            if (membership.all().size() > 1) {
                slots.leave().get(LEAVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (TimeoutException _) {
            log.warn("the handover of namespaces timed out; other gateways will take over after this gateway exits");
        } catch (ExecutionException e) {
            log.warn("failed to hand over namespaces; other gateways will take over after this gateway exits", e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
