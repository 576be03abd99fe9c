package io.rollcall.server.cluster.ownership;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.Compare;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.RequestOp;
import io.rollcall.server.cluster.membership.GatewayLease;
import io.rollcall.server.store.etcd.Etcd;
import io.rollcall.server.store.etcd.Requests;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A group of namespaces with a single owner. Gateways claim slots instead of namespaces, so that the number of claims
 * does not grow with the number of namespaces. A gateway claims a slot by writing the gateway id to the slot's etcd key
 * and attaching the key to the gateway's etcd lease. From this gateway's point of view, the slot changes its state as
 * follows:
 *
 * <pre>
 *   vacant  -> claimed:   this gateway writes its claim
 *   claimed -> owned:     this gateway's etcd watch delivers that claim
 *   owned   -> demoted:   this gateway stops acting as the owner, in order to hand the slot over
 *   demoted -> vacant:    this gateway releases its claim
 *   owned   -> vacant:    this gateway loses its etcd lease or its claim; another gateway may then claim the slot
 * </pre>
 *
 * <p>A gateway becomes the owner only when its etcd watch delivers the gateway's own claim. At that point the gateway
 * has applied every earlier commit. The previous owner can no longer commit, because etcd accepts a commit only while
 * the slot's key still holds the committing gateway's claim. Two gateways therefore cannot both commit, even if etcd
 * ends a lease before its TTL has passed, as versions before 3.4.31 and 3.5.13 sometimes do.
 *
 * <p>Thread-safe. All times are nanoseconds on the monotonic clock.
 */
final class Slot {
    /**
     * The value that an owner writes to the slot's etcd key to release the slot cleanly. The owner writes it only if
     * neither it nor any earlier owner can still be acknowledging heartbeats from the slot's nodes. Normally, the next
     * owner extends the nodes' leases to allow for such late acknowledgments. After a clean release, it does not need
     * to.
     */
    private static final ByteString RELEASED = ByteString.copyFromUtf8("released");

    private final Etcd etcd;
    private final ByteString key;
    private final ByteString gateway;
    private final GatewayLease lease;
    private final SlotRules rules;
    private final Executor background;

    private @Nullable KeyValue claim; // this object's lock guards this field and the following ones
    /** The etcd mod revision of the slot's key, or 0 if the key does not exist. */
    private long modRevision;
    /**
     * Whether the slot's previous owner has marked it as {@link #RELEASED}, and has therefore definitely stopped
     * acknowledging the heartbeats of its nodes.
     */
    private boolean isReleased;

    private long vacantSince;
    private long lastEventRevision;
    private @Nullable OwnershipPeriod ownership;
    /** The operation that releases this gateway's claim after a demotion, or null if no release is pending. */
    private @Nullable RequestOp pendingRelease;
    /**
     * Whether this gateway has tried to claim or release the slot, and is now waiting for the etcd watch to deliver the
     * key's new value. No further update is sent while this flag is set.
     */
    private boolean isAwaitingEvent;

    /** A compare-and-swap on the slot's key. */
    record Update(Slot slot, Compare condition, RequestOp effect) {}

    /**
     * Describes how a change to the slot's key affects this gateway. {@code ended} is present if this gateway stopped
     * owning the slot, and {@code gained} is present if this gateway became the owner.
     */
    record Transition(Optional<OwnershipPeriod> ended, Optional<OwnershipPeriod> gained) {
        static final Transition NONE = new Transition(Optional.empty(), Optional.empty());
    }

    /**
     * @param gateway this gateway's id
     * @param background an executor whose tasks may block on etcd
     */
    Slot(Etcd etcd, ByteString key, String gateway, GatewayLease lease, SlotRules rules, Executor background) {
        this.etcd = etcd;
        this.key = key;
        this.gateway = ByteString.copyFromUtf8(gateway);
        this.lease = lease;
        this.rules = rules;
        this.background = background;
    }

    /**
     * Resets the slot's state to match the given value of the slot's etcd key.
     *
     * @param value the key's value, or null if the key does not exist
     */
    private void reset(@Nullable KeyValue value, long now) {
        isReleased = value != null && value.getValue().equals(RELEASED);
        claim = isReleased ? null : value;
        modRevision = value == null ? 0 : value.getModRevision();
        vacantSince = now;
        pendingRelease = null;
        isAwaitingEvent = false;
    }

    /**
     * Applies a watch event for the slot's key. The caller must already have applied all commits that precede the event
     * in etcd's history.
     */
    synchronized Transition changed(Event event, long now) {
        KeyValue value = event.getKv();
        if (value.getModRevision() <= lastEventRevision) {
            return Transition.NONE;
        }
        lastEventRevision = value.getModRevision();
        Duration credit = credit();
        reset(event.getType() == Event.EventType.PUT ? value : null, now);
        Optional<OwnershipPeriod> ended = demote();
        GatewayLease.Granted own = lease.current();
        if (claim != null && own.id() != 0 && claim.getLease() == own.id()) {
            ownership = new OwnershipPeriod(etcd, key, modRevision, now, credit, own, background);
        }
        return new Transition(ended, Optional.ofNullable(ownership));
    }

    /**
     * Returns the extra time that a new owner of the slot must add to the nodes' leases. The previous owner may not
     * have noticed that it lost the slot, and may still be renewing those leases by acknowledging heartbeats. The
     * result is the longest time for which that can continue, or zero if the previous owner marked the slot as
     * {@link #RELEASED}.
     */
    private Duration credit() {
        Duration ackWindow = rules.maxAckWindow();
        return isReleased ? Duration.ZERO : ackWindow.plus(ackWindow.dividedBy(50)); // 2% margin for clock drift
    }

    /**
     * Ends this gateway's ownership of the slot, so that the gateway stops acknowledging heartbeats and committing.
     * Returns the ownership that ended, or empty if this gateway was not the owner.
     */
    synchronized Optional<OwnershipPeriod> demote() {
        OwnershipPeriod ended = ownership;
        ownership = null;
        if (ended != null) {
            ended.end();
        }
        return Optional.ofNullable(ended);
    }

    /**
     * Schedules the write that marks the slot as vacant in etcd, unless etcd no longer lists this gateway as the owner.
     * Call this method only when the gateway can no longer start a commit for the slot's namespaces.
     */
    synchronized void scheduleRelease(OwnershipPeriod ended, long now) {
        if (modRevision == ended.number()) {
            pendingRelease = ended.hasCreditElapsed(now) ? Requests.put(key, RELEASED, 0) : Requests.delete(key);
        }
    }

    /** Returns the update that releases the slot, if a release is pending. */
    synchronized Optional<Update> releaseUpdate() {
        return pendingRelease == null || isAwaitingEvent
                ? Optional.empty()
                : Optional.of(compareAndSwap(pendingRelease));
    }

    /**
     * Returns the update that claims the slot for this gateway, if the slot has been vacant for at least the given
     * time.
     */
    synchronized Optional<Update> claimUpdate(long now, Duration vacantFor) {
        long own = lease.current().id();
        return claim != null || isAwaitingEvent || own == 0 || now - vacantSince < vacantFor.toNanos()
                ? Optional.empty()
                : Optional.of(compareAndSwap(Requests.put(key, gateway, own)));
    }

    private Update compareAndSwap(RequestOp effect) {
        return new Update(this, Requests.hasModRevision(key, modRevision), effect);
    }

    /**
     * Records that etcd has responded to this gateway's attempt to claim or release the slot. The slot then waits for
     * the etcd watch to deliver the key's new value, unless that value has already arrived.
     *
     * <p>The watch delivers a new value even if the attempt failed. The attempt is a compare-and-swap, so a failure
     * means that another write has changed the key.
     */
    synchronized void onResponse(Update update) {
        isAwaitingEvent |= update.condition().getModRevision() == modRevision;
    }

    /**
     * Returns the fencing token for commits, or 0 if this gateway does not own the slot. The token is the etcd revision
     * at which this gateway claimed the slot.
     */
    synchronized long token() {
        return ownership == null ? 0 : ownership.number();
    }

    /**
     * Returns whether this gateway owns the slot, and has renewed its etcd lease recently enough to act as the owner.
     */
    synchronized boolean isOwned(long now) {
        return ownership != null && ownership.covers(now);
    }

    /** Returns the id of the owner, or an empty string if the slot is vacant. */
    synchronized String owner() {
        return claim == null ? "" : claim.getValue().toStringUtf8();
    }
}
