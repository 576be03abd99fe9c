package io.rollcall.server.cluster.ownership;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.cluster.membership.GatewayLease;
import io.rollcall.server.cluster.membership.Membership;
import io.rollcall.server.cluster.membership.PartialPartition;
import io.rollcall.server.cluster.ownership.Slot.Update;
import io.rollcall.server.store.etcd.CommitFence;
import io.rollcall.server.store.etcd.Etcd;
import io.rollcall.server.store.etcd.EtcdException;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.KeyListener;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Claims and releases slots for this gateway. Namespaces are hashed into groups called slots ({@link Slot}), and each
 * slot is claimed by one gateway. For example:
 *
 * <ol>
 * <li>Gateway A starts first and claims all slots.
 * <li>Gateway B joins. After 30 s, A hands over the slots for which B is the preferred owner, one slot at a time.
 * <li>A's disk fails. A hands over all its slots immediately, and gets its share back after it has recovered.
 * <li>A stops or crashes, and B claims the vacant slots.
 * </ol>
 *
 * {@link SlotAssignment} determines the preferred owner of each slot, and {@link PartialPartition} determines whether
 * this gateway must release all of its slots.
 *
 * <p>Threading: {@link #tick} must be called from one thread, and {@link #changed} from the watch thread. The other
 * methods may be called from any thread.
 */
public final class SlotClaimer implements CommitFence, KeyListener {
    private static final Logger log = LoggerFactory.getLogger(SlotClaimer.class);

    /** The maximum number of slot updates per etcd transaction. By default, etcd allows 128 operations in one. */
    private static final int UPDATES_PER_TXN = 64;

    /**
     * The minimum interval between log messages about the number of owned slots. Without this limit, rebalancing would
     * log one line for each slot that moves.
     */
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(5);

    private final Etcd etcd;
    private final EtcdKeys keys;
    private final String gateway;
    private final GatewayLease lease;
    private final SlotRules rules;
    private final Membership gateways;
    private final SlotAssignment assignment;
    private final PartialPartition partition;
    private final Ticker ticker;
    private final Executor background;
    private final List<Slot> slots;

    private volatile @Nullable Listener listener;
    private volatile boolean isLeaving;
    private volatile boolean isClosed;
    /**
     * The slot that is being handed over, or -1 if there is none. This field and the following fields are accessed only
     * by {@link #tick}.
     */
    private int handedOver = -1;

    private long nextRebalanceAt;
    private long nextYieldAt;
    private int loggedCount;
    private long loggedAt;

    /**
     * @param background an executor whose tasks may block on etcd
     */
    public SlotClaimer(
            SlotRules rules,
            Etcd etcd,
            EtcdKeys keys,
            GatewayLease lease,
            Membership gateways,
            Ticker ticker,
            Executor background) {
        this.etcd = etcd;
        this.keys = keys;
        this.gateway = gateways.self();
        this.lease = lease;
        this.rules = rules;
        this.gateways = gateways;
        this.assignment = new SlotAssignment(rules, gateways);
        this.partition = new PartialPartition(gateway);
        this.ticker = ticker;
        this.background = background;
        this.nextRebalanceAt = ticker.read();
        this.nextYieldAt = nextRebalanceAt;
        this.slots = IntStream.range(0, rules.slots())
                .mapToObj(slot -> new Slot(etcd, keys.slot(slot), gateway, lease, rules, background))
                .toList();
    }

    @Override
    public int slotOf(NamespaceName namespace) {
        CRC32C hash = new CRC32C();
        hash.update(namespace.value().getBytes(StandardCharsets.UTF_8));
        return (int) (hash.getValue() % slots.size());
    }

    @Override
    public void follow(Listener newListener) {
        listener = newListener;
    }

    private Listener listener() {
        return Objects.requireNonNull(listener, "follow() must be called first");
    }

    @Override
    public void reset(List<KeyValue> watched, long revision) {
        Map<Integer, KeyValue> claims = watched.stream()
                .filter(value -> value.getKey().startsWith(keys.slots()))
                .collect(Collectors.toMap(value -> keys.slotNumber(value.getKey()), value -> value));
        for (int slot = 0; slot < slots.size(); slot++) {
            KeyValue claim = claims.get(slot);
            changed(
                    slot,
                    claim == null
                            ? Event.newBuilder()
                                    .setType(Event.EventType.DELETE)
                                    .setKv(KeyValue.newBuilder().setModRevision(revision))
                                    .build()
                            : Event.newBuilder().setKv(claim).build());
        }
    }

    @Override
    public void changed(Event event) {
        ByteString key = event.getKv().getKey();
        if (key.startsWith(keys.slots())) {
            changed(keys.slotNumber(key), event);
        }
    }

    /**
     * Applies an etcd watch event to one slot, and notifies the listener if this gateway has gained or lost the slot.
     * This method and {@link #demoteSlot} are both synchronized, so that the listener receives those notifications in
     * order.
     */
    private synchronized void changed(int slot, Event event) {
        if (!isClosed) {
            Slot.Transition transition = slots.get(slot).changed(event, ticker.read());
            if (transition.ended().isPresent()) {
                listener().demoted(slot);
            }
            transition.gained().ifPresent(gained -> listener().promoted(slot, gained));
        }
    }

    /**
     * Keeps this gateway's etcd lease alive, claims vacant slots and rebalances slots among the gateways. Call this
     * method several times per second. Blocks while it calls etcd.
     */
    void tick() throws EtcdException {
        if (isClosed) {
            return;
        }
        partition.update(gateways.all(), ticker.read());
        if (!lease.tick() || !isCandidate()) {
            handOver(all());
        }
        release();
        if (isCandidate()) {
            assignment.update();
            claim();
            yieldIfUnableToWrite();
            rebalance();
        }
        logOwnedCount();
    }

    private boolean isCandidate() {
        return !isLeaving && !hasSteppedDown();
    }

    /** Returns whether this gateway has temporarily released all slots because it cannot reach other gateways. */
    public boolean hasSteppedDown() {
        return partition.hasSteppedDown();
    }

    @Override
    public void lose(int slot) {
        handOver(List.of(slot));
    }

    private void claim() throws EtcdException {
        long now = ticker.read();
        List<Update> updates = new ArrayList<>();
        for (int slot = 0; slot < slots.size(); slot++) {
            if (slots.get(slot).owner().isEmpty()) {
                Optional<Update> update = slots.get(slot).claimUpdate(now, assignment.waitBeforeClaiming(slot));
                update.ifPresent(updates::add);
                if (update.isPresent() && assignment.shouldYield()) {
                    // This gateway cannot write its audit log, so it would normally hand over all of its slots.
                    // However, no other gateway has claimed this vacant slot, so slots that are handed over now would
                    // probably stay vacant too. Claim the slot, and postpone the next handover.
                    nextYieldAt = now + rules.rebalanceDelay().toNanos();
                }
            }
        }
        // A successful write does not yet make this gateway the owner. Ownership begins when the etcd watch reports the
        // write.
        applyUpdates(updates);
    }

    private void yieldIfUnableToWrite() {
        if (assignment.shouldYield() && ticker.read() - nextYieldAt >= 0) {
            List<Integer> yielded =
                    all().stream().filter(slot -> token(slot) != 0).toList();
            if (!yielded.isEmpty()) {
                log.info("handing over {} slots, because this gateway cannot write its audit log", yielded.size());
                handOver(yielded);
            }
        }
    }

    /**
     * Releases one slot whose preferred owner is another gateway. Slots move one at a time, so nothing happens until
     * the previously released slot has been claimed.
     */
    private void rebalance() {
        long now = ticker.read();
        if (handedOver >= 0) {
            String newOwner = slots.get(handedOver).owner();
            if (newOwner.isEmpty()) {
                return;
            }
            if (newOwner.equals(gateway)) {
                // The slot came back to this gateway because the preferred owner did not claim it. Pause rebalancing.
                nextRebalanceAt = now + rules.rebalanceDelay().toNanos();
            }
            handedOver = -1;
        }
        // While etcd is full, no gateway could claim the slot, so its nodes' heartbeats would fail.
        if (now - nextRebalanceAt >= 0 && !etcd.isFull()) {
            IntStream.range(0, slots.size())
                    .filter(slot -> token(slot) != 0 && assignment.shouldRebalance(slot))
                    .findFirst()
                    .ifPresent(slot -> {
                        handedOver = slot;
                        handOver(List.of(slot));
                    });
        }
    }

    /**
     * Releases all slots and stops claiming slots.
     *
     * @return a future that completes once other gateways can claim the slots
     */
    CompletableFuture<Void> leave() {
        isLeaving = true;
        return handOver(all());
    }

    @Override
    public void abandon() {
        isClosed = true;
        all().forEach(this::demoteSlot);
    }

    private List<Integer> all() {
        return IntStream.range(0, slots.size()).boxed().toList();
    }

    /**
     * Stops acting as the owner of the given slots, and releases them once this gateway can no longer start a commit
     * for their namespaces.
     */
    private CompletableFuture<Void> handOver(List<Integer> subset) {
        List<CompletableFuture<Void>> demotions =
                subset.stream().flatMap(slot -> demoteSlot(slot).stream()).toList();
        return demotions.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.allOf(demotions.toArray(CompletableFuture[]::new))
                        .thenRunAsync(this::tryRelease, background);
    }

    /**
     * @return a future that completes once the slot's release has been scheduled, or empty if this gateway does not own
     *     the slot
     */
    private synchronized Optional<CompletableFuture<Void>> demoteSlot(int number) {
        Slot slot = slots.get(number);
        return slot.demote()
                .map(ended -> listener().demoted(number).thenRun(() -> slot.scheduleRelease(ended, ticker.read())));
    }

    private void tryRelease() {
        try {
            if (!isClosed) {
                release();
            }
        } catch (EtcdException e) {
            log.debug("could not release slots in etcd; will retry shortly", e);
        }
    }

    private void release() throws EtcdException {
        applyUpdates(
                slots.stream().flatMap(slot -> slot.releaseUpdate().stream()).toList());
    }

    /**
     * Applies updates in batches, with one etcd transaction per batch. If a batch fails because another gateway changed
     * one of the batch's keys, each update is retried separately.
     */
    private void applyUpdates(List<Update> updates) throws EtcdException {
        for (List<Update> subset : Lists.partition(updates, UPDATES_PER_TXN)) {
            if (!applyInOneTxn(subset) && subset.size() > 1) {
                for (Update update : subset) {
                    applyInOneTxn(List.of(update));
                }
            }
        }
    }

    private boolean applyInOneTxn(List<Update> updates) throws EtcdException {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        for (Update update : updates) {
            request.addCompare(update.condition()).addSuccess(update.effect());
        }
        boolean succeeded = etcd.txn(request.build()).getSucceeded();
        if (succeeded || updates.size() == 1) {
            updates.forEach(update -> update.slot().onResponse(update));
        }
        return succeeded;
    }

    /**
     * Returns the number of slots (groups of namespaces) that this gateway owns. A gateway that is cut off from etcd is
     * not notified when it loses a slot, so slots count only if the gateway has renewed its etcd lease recently.
     */
    public int ownedCount() {
        long now = ticker.read();
        return (int) slots.stream().filter(slot -> slot.isOwned(now)).count();
    }

    private void logOwnedCount() {
        int owned = ownedCount();
        long now = ticker.read();
        boolean isDue =
                loggedCount == 0 || owned == 0 || owned == slots.size() || now - loggedAt >= LOG_INTERVAL.toNanos();
        if (owned != loggedCount && isDue) {
            loggedAt = now;
            loggedCount = owned;
            log.info("this gateway owns {} of {} slots", owned, slots.size());
        }
    }

    @Override
    public long token(int slot) {
        return slots.get(slot).token();
    }

    /** Returns the id of the gateway that owns a namespace, or an empty string if the namespace has no owner. */
    public String owner(NamespaceName namespace) {
        return slots.get(slotOf(namespace)).owner();
    }

    /** Returns the ids of all gateways that own at least one slot. */
    public Set<String> owners() {
        return slots.stream().map(Slot::owner).filter(owner -> !owner.isEmpty()).collect(Collectors.toSet());
    }

    /** Releases the remaining slots and revokes the lease. */
    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        long now = ticker.read();
        slots.forEach(slot -> slot.demote().ifPresent(ended -> slot.scheduleRelease(ended, now)));
        try {
            release();
            lease.revoke();
        } catch (EtcdException e) {
            log.warn(
                    "could not release this gateway's slots; other gateways will take them over"
                            + " when this gateway's etcd lease expires",
                    e);
        }
    }
}
