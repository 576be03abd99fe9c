package io.rollcall.server.store.etcd;

import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.Tenure;
import io.rollcall.server.store.etcd.Slot.Move;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who decides: the namespaces are divided among {@link Slot}s, each of which one gateway claims.
 *
 * <pre>
 *   alpha, delta ──▶ slot 3  ──▶ gateway a            a begins alone: all slots are its own
 *   beta         ──▶ slot 17 ──▶ gateway b            b joins: 30 s later a hands over b's share, one slot at a time
 *   gamma        ──▶ slot 40 ──▶ gateway a            a ends or dies: b takes what is vacant
 * </pre>
 *
 * {@link Shares} says whose turn it is, and {@link PartialPartition} whether this gateway must leave all to others.
 *
 * <p>Threads: {@link #tick} on one, {@link #changed} on that of the watch, the rest on any.
 */
final class Slots {
    private static final Logger log = LoggerFactory.getLogger(Slots.class);

    /** Etcd takes 128 operations in a transaction. */
    private static final int MOVES_AT_ONCE = 64;

    /** Slots change hands one by one, which would log a line for each. */
    private static final Duration BETWEEN_LINES = Duration.ofSeconds(5);

    private final Etcd etcd;
    private final EtcdKeys keys;
    private final String gateway;
    private final GatewayLease lease;
    private final SlotRules rules;
    private final Gateways gateways;
    private final Shares shares;
    private final PartialPartition partition;
    private final LongSupplier nanos;
    private final Executor background;
    private final Listener listener;
    private final List<Slot> slots;

    private volatile boolean isLeaving;
    private volatile boolean isOver;
    /** The slot that was handed over last; -1: another gateway has it. Of the ticks alone, like what follows. */
    private int handedOver = -1;

    private long sharesFrom;
    private int told;
    private long toldAt;

    /** Learns for which slots this gateway decides. */
    interface Listener {
        void decides(int slot, Tenure tenure);

        /** @return completes once this gateway begins no commit there any more */
        CompletableFuture<Void> standsBy(int slot);
    }

    /**
     * @param gateway this gateway's id
     * @param nanos the monotonic clock
     * @param background may wait for etcd
     */
    Slots(
            SlotRules rules,
            Etcd etcd,
            EtcdKeys keys,
            String gateway,
            GatewayLease lease,
            Gateways gateways,
            LongSupplier nanos,
            Executor background,
            Listener listener) {
        this.etcd = etcd;
        this.keys = keys;
        this.gateway = gateway;
        this.lease = lease;
        this.rules = rules;
        this.gateways = gateways;
        this.shares = new Shares(rules, gateway, gateways);
        this.partition = new PartialPartition(gateway);
        this.nanos = nanos;
        this.background = background;
        this.listener = listener;
        this.sharesFrom = nanos.getAsLong();
        this.slots = IntStream.range(0, rules.slots())
                .mapToObj(slot -> new Slot(etcd, keys.slot(slot), gateway, lease, rules, background))
                .toList();
    }

    /**
     * Frees the slots that an earlier process of this gateway still holds. Call it first, while this process alone may use the
     * gateway's id.
     *
     * <p>The next claims get their credit all the same: the process may have claimed them just before it ended, while the
     * gateway before it still acknowledged heartbeats.
     */
    static void freeOwn(Etcd etcd, EtcdKeys keys, String gateway) throws EtcdException {
        List<Long> leases = etcd.range(Requests.all(keys.slots()).build()).getKvsList().stream()
                .filter(value -> value.getValue().toStringUtf8().equals(gateway))
                .map(KeyValue::getLease)
                .distinct()
                .toList();
        for (long earlier : leases) {
            etcd.revoke(earlier);
        }
    }

    /** Returns the slot of a namespace, which never changes. */
    int of(NamespaceName namespace) {
        CRC32C hash = new CRC32C();
        hash.update(namespace.value().getBytes(StandardCharsets.UTF_8));
        return (int) (hash.getValue() % slots.size());
    }

    /** Takes the keys as they are when the watch begins. */
    void begin(List<KeyValue> watched) {
        Map<Integer, KeyValue> claims = claims(watched);
        long now = nanos.getAsLong();
        IntStream.range(0, slots.size()).forEach(slot -> slots.get(slot).begin(claims.get(slot), now));
    }

    /** Takes the keys as they are after changes that could not be followed. */
    void read(List<KeyValue> watched, long revision) {
        Map<Integer, KeyValue> claims = claims(watched);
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

    private Map<Integer, KeyValue> claims(List<KeyValue> watched) {
        Map<Integer, KeyValue> claims = new HashMap<>();
        watched.stream()
                .filter(value -> Requests.isWithin(keys.slots(), value.getKey()))
                .forEach(value -> claims.put(keys.slotNumber(value.getKey()), value));
        return claims;
    }

    /** Takes a change of a slot's key. Everything that was committed before must have been followed. */
    void changed(Event event) {
        changed(keys.slotNumber(event.getKv().getKey()), event);
    }

    /** Under one lock with {@link #giveUp}: the listener must hear of turns in their order. */
    private synchronized void changed(int slot, Event event) {
        if (!isOver) {
            Slot.Turn turn = slots.get(slot).changed(event, nanos.getAsLong());
            if (turn.ended().isPresent()) {
                var unused = listener.standsBy(slot);
            }
            turn.begun().ifPresent(begun -> listener.decides(slot, begun));
        }
    }

    /** Keeps the lease alive, claims what is vacant, and shares with others. Call it several times a second; waits for etcd. */
    void tick() throws EtcdException {
        if (isOver) {
            return;
        }
        partition.update(gateways.all(), nanos.getAsLong());
        if (!lease.tick() || !isCandidate()) {
            var unused = handOver(all());
        }
        free();
        if (isCandidate()) {
            claim();
            share();
        }
        tell();
    }

    private boolean isCandidate() {
        return !isLeaving && !hasSteppedDown();
    }

    boolean hasSteppedDown() {
        return partition.hasSteppedDown();
    }

    /** A commit has found another claim, or another commit: this gateway stops deciding before the watch reports why. */
    void lose(int slot) {
        var unused = handOver(List.of(slot));
    }

    private void claim() throws EtcdException {
        long now = nanos.getAsLong();
        List<Move> moves = new ArrayList<>();
        for (int slot = 0; slot < slots.size(); slot++) {
            if (slots.get(slot).decider().isEmpty()) {
                slots.get(slot).claiming(now, shares.waitBeforeClaiming(slot)).ifPresent(moves::add);
            }
        }
        move(moves); // the watch tells who was first
    }

    /** Hands over a slot whose turn it is to be another gateway's, once that has claimed the one before. */
    private void share() {
        long now = nanos.getAsLong();
        if (handedOver >= 0) {
            String taken = decider(handedOver);
            if (taken.isEmpty()) {
                return;
            }
            if (taken.equals(gateway)) {
                sharesFrom = now + rules.beforeAShare().toNanos(); // the other one did not take it
            }
            handedOver = -1;
        }
        if (now - sharesFrom >= 0) {
            IntStream.range(0, slots.size())
                    .filter(slot -> token(slot) != 0 && shares.isForAnother(slot))
                    .findFirst()
                    .ifPresent(slot -> {
                        handedOver = slot;
                        var unused = handOver(List.of(slot));
                    });
        }
    }

    /**
     * Hands over all slots, and claims none any more.
     *
     * @return completes once others can claim them
     */
    CompletableFuture<Void> leave() {
        isLeaving = true;
        return handOver(all());
    }

    /** Decides for nothing any more, and leaves etcd as it is. */
    void abandon() {
        isOver = true;
        all().forEach(this::giveUp);
    }

    private List<Integer> all() {
        return IntStream.range(0, slots.size()).boxed().toList();
    }

    /** Stops deciding, and frees the slots once nothing is committed there any more. */
    private CompletableFuture<Void> handOver(List<Integer> some) {
        List<CompletableFuture<Void>> given =
                some.stream().flatMap(slot -> giveUp(slot).stream()).toList();
        return given.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.allOf(given.toArray(CompletableFuture[]::new))
                        .thenRunAsync(this::freeSoon, background);
    }

    /** @return empty: this gateway does not decide there */
    private synchronized Optional<CompletableFuture<Void>> giveUp(int number) {
        Slot slot = slots.get(number);
        return slot.endTenure()
                .map(ended -> listener.standsBy(number).thenRun(() -> slot.leave(ended, nanos.getAsLong())));
    }

    private void freeSoon() {
        try {
            if (!isOver) {
                free();
            }
        } catch (EtcdException e) {
            log.debug("etcd was not told that slots are free; it is told again", e);
        }
    }

    private void free() throws EtcdException {
        move(slots.stream().flatMap(slot -> slot.freeing().stream()).toList());
    }

    /** Makes changes together, or each by itself if others have changed some of the keys. */
    private void move(List<Move> moves) throws EtcdException {
        for (int first = 0; first < moves.size(); first += MOVES_AT_ONCE) {
            List<Move> some = moves.subList(first, Math.min(moves.size(), first + MOVES_AT_ONCE));
            if (!moveTogether(some) && some.size() > 1) {
                for (Move move : some) {
                    moveTogether(List.of(move));
                }
            }
        }
    }

    private boolean moveTogether(List<Move> moves) throws EtcdException {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        for (Move move : moves) {
            request.addCompare(move.condition()).addSuccess(move.effect());
        }
        boolean isDone = etcd.txn(request.build()).getSucceeded();
        if (isDone || moves.size() == 1) {
            moves.forEach(move -> move.slot().moved(move));
        }
        return isDone;
    }

    private void tell() {
        int decided = (int) slots.stream().filter(slot -> slot.token() != 0).count();
        long now = nanos.getAsLong();
        boolean isDue = told == 0 || decided == 0 || decided == slots.size() || now - toldAt >= BETWEEN_LINES.toNanos();
        if (decided != told && isDue) {
            toldAt = now;
            told = decided;
            log.info("this gateway decides for {} of {} slots", decided, slots.size());
        }
    }

    /** Returns the revision of this gateway's claim of a slot, which each of its commits there names; 0: there is none. */
    long token(int slot) {
        return slots.get(slot).token();
    }

    /** Returns the id of the gateway that decides for a slot; empty: none. */
    String decider(int slot) {
        return slots.get(slot).decider();
    }

    /** Returns the ids of all gateways that decide for any. */
    Set<String> deciders() {
        return slots.stream()
                .map(Slot::decider)
                .filter(decider -> !decider.isEmpty())
                .collect(Collectors.toSet());
    }

    /** Frees what is left, and ends the lease. Call it when nothing is committed any more. */
    void close() throws EtcdException {
        if (isOver) {
            return;
        }
        isOver = true;
        long now = nanos.getAsLong();
        slots.forEach(slot -> slot.endTenure().ifPresent(ended -> slot.leave(ended, now)));
        free();
        lease.end();
    }
}
