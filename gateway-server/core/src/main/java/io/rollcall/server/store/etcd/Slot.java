package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.Compare;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.RequestOp;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One of the {@link Slots}: a key of etcd under which the gateway that decides has its claim. The key ends with that
 * gateway's lease.
 *
 * <pre>
 *   vacant ──claim──▶ claimed ──the watch reports it──▶ decides ──lease lost, or claim gone──▶ vacant, or another's
 *      ▲                                                   │
 *      └───────────────── freed ◀──── leaves ──────────────┘
 * </pre>
 *
 * A gateway decides only once its own claim has come back through the watch: by then it has followed everything that was
 * committed before, and every later commit of another gateway fails, since it names an older claim. So nothing depends on
 * etcd's keeping a lease for its whole time, which versions before 3.4.31 and 3.5.13 do not always do.
 *
 * <p>Thread-safe. Times are on the monotonic clock.
 */
final class Slot {
    /** The value that a gateway leaves which lets go when no other acknowledges heartbeats any more, itself included. */
    private static final ByteString RELEASED = ByteString.copyFromUtf8("released");

    private final Etcd etcd;
    private final ByteString key;
    private final ByteString gateway;
    private final GatewayLease lease;
    private final SlotRules rules;
    private final Executor background;

    private @Nullable KeyValue claim; // guarded by this, like what follows
    /** At which revision the key was last written; 0: it is not there. */
    private long writtenAt;
    /** Whether it is certain that the gateway before acknowledges no heartbeats any more. */
    private boolean isReleased;

    private long vacantSince;
    private long reportedAt;
    private @Nullable SlotTenure tenure;
    /** What replaces this gateway's claim, which it has given up; null: nothing does. */
    private @Nullable RequestOp successor;
    /** Whether etcd has answered to a move from this value: the watch tells what became of the key. */
    private boolean isMoved;

    /** A change of the key that takes effect only if nobody has changed it meanwhile. */
    record Move(Slot slot, Compare condition, RequestOp effect) {}

    /** What a change of the key means for this gateway. */
    record Turn(Optional<SlotTenure> ended, Optional<SlotTenure> begun) {
        static final Turn NONE = new Turn(Optional.empty(), Optional.empty());
    }

    /**
     * @param gateway this gateway's id
     * @param background may wait for etcd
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
     * Takes the key as it is when the watch begins.
     *
     * @param value null: it is not there
     */
    synchronized void begin(@Nullable KeyValue value, long now) {
        isReleased = value != null && value.getValue().equals(RELEASED);
        claim = isReleased ? null : value;
        writtenAt = value == null ? 0 : value.getModRevision();
        vacantSince = now;
        successor = null;
        isMoved = false;
    }

    /** Takes a change of the key. Everything that was committed before must have been followed. */
    synchronized Turn changed(Event event, long now) {
        KeyValue value = event.getKv();
        if (value.getModRevision() <= reportedAt) {
            return Turn.NONE;
        }
        reportedAt = value.getModRevision();
        Duration credit = credit();
        begin(event.getType() == Event.EventType.PUT ? value : null, now);
        Optional<SlotTenure> ended = endTenure();
        GatewayLease.Granted own = lease.present();
        if (claim != null && claim.getLease() == own.id()) {
            tenure = new SlotTenure(etcd, key, writtenAt, now, credit, own, background);
        }
        return new Turn(ended, Optional.ofNullable(tenure));
    }

    /** For how long the gateway before may have acknowledged heartbeats after its last answered sign of life. */
    private Duration credit() {
        Duration longest = rules.longestCover();
        return isReleased ? Duration.ZERO : longest.plus(longest.dividedBy(50)); // clocks run at different rates
    }

    /** Acknowledges and commits nothing more. Returns the tenure that has ended; empty: this gateway did not decide. */
    synchronized Optional<SlotTenure> endTenure() {
        SlotTenure ended = tenure;
        tenure = null;
        if (ended != null) {
            ended.end();
        }
        return Optional.ofNullable(ended);
    }

    /** Gives up this gateway's claim, unless it is gone already. Call it when no commit of that tenure begins any more. */
    synchronized void leave(SlotTenure ended, long now) {
        if (writtenAt == ended.number()) {
            successor = ended.isCreditOver(now) ? Requests.put(key, RELEASED, 0) : Requests.delete(key);
        }
    }

    /** Returns what frees the slot, if this gateway has given up its claim. */
    synchronized Optional<Move> freeing() {
        return successor == null || isMoved ? Optional.empty() : Optional.of(move(successor));
    }

    /** Returns what claims the slot for this gateway, if it has been vacant for that long. */
    synchronized Optional<Move> claiming(long now, Duration vacantFor) {
        long own = lease.present().id();
        return claim != null || isMoved || own == 0 || now - vacantSince < vacantFor.toNanos()
                ? Optional.empty()
                : Optional.of(move(Requests.put(key, gateway, own)));
    }

    private Move move(RequestOp effect) {
        return new Move(this, Requests.isAt(key, writtenAt), effect);
    }

    /** Etcd has answered to a move, whether it took effect or others were first. */
    synchronized void moved(Move answered) {
        isMoved |= answered.condition().getModRevision() == writtenAt;
    }

    /** Returns the revision of this gateway's claim, which each of its commits names; 0: it does not decide. */
    synchronized long token() {
        return tenure == null ? 0 : tenure.number();
    }

    /** Returns the id of the gateway that decides; empty: none. */
    synchronized String decider() {
        return claim == null ? "" : claim.getValue().toStringUtf8();
    }
}
