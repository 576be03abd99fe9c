package io.rollcall.server.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.etcd.Event;
import io.rollcall.net.HostPort;
import io.rollcall.server.registry.Tenure;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Which gateway decides for which slots, and when its leases run for longer, since a gateway before may still acknowledge
 * heartbeats (T1).
 */
class SlotsTest {
    private static final SlotRules RULES =
            new SlotRules(8, Duration.ofSeconds(2), Duration.ofSeconds(1), Duration.ofSeconds(12));
    /** With room for clocks of different rates. */
    private static final Duration CREDIT = Duration.ofMillis(3_060);

    private final SteadyEtcd etcd = new SteadyEtcd();
    private final EtcdKeys keys = new EtcdKeys("/rollcall/");
    private final List<Gateway> running = new ArrayList<>();

    /** A gateway's part in etcd, driven by hand. */
    private final class Gateway implements Slots.Listener {
        private final String id;
        private final String peers;
        private final Gateways known;
        private final GatewayLease lease = new GatewayLease(etcd, RULES, () -> etcd.now);
        private final Slots slots;
        private final Map<Integer, Tenure> tenures = new TreeMap<>();
        private Reachability reachability = Reachability.FULL;
        private boolean isLeaving;
        private long next;

        /** @param peers where others can ask it; null: nowhere */
        Gateway(String id, String peers) throws IOException {
            this.id = id;
            this.peers = peers;
            known = new Gateways(keys, id, () -> etcd.now);
            slots = new Slots(RULES, etcd, keys, id, lease, known, () -> etcd.now, Runnable::run, this);
            Slots.freeOwn(etcd, keys, id);
            Snapshot snapshot = Snapshot.read(etcd, keys);
            known.begin(snapshot.watched());
            slots.begin(snapshot.watched());
            next = snapshot.revision() + 1;
            running.add(this);
        }

        void turn() throws IOException {
            slots.tick();
            known.tell(
                    etcd,
                    new Gateways.Gateway(
                            id,
                            "",
                            "",
                            peers == null ? null : HostPort.parse(peers, 0),
                            peers,
                            "1",
                            StoredFormat.FIRST,
                            Instant.EPOCH,
                            null,
                            reachability,
                            slots.hasSteppedDown(),
                            isLeaving,
                            0,
                            Instant.EPOCH),
                    lease.present().id());
            hear();
        }

        void hear() {
            for (Event event : etcd.etcd.since(keys.watched(), next)) {
                next = event.getKv().getModRevision() + 1;
                if (Requests.isWithin(keys.slots(), event.getKv().getKey())) {
                    slots.changed(event);
                } else {
                    known.changed(event);
                }
            }
        }

        void leave() {
            isLeaving = true;
            assertThat(slots.leave()).isCompleted();
        }

        void close() throws IOException {
            running.remove(this);
            slots.close();
        }

        void kill() {
            running.remove(this);
        }

        Set<Duration> credits() {
            return tenures.values().stream().map(Tenure::credit).collect(Collectors.toSet());
        }

        @Override
        public void decides(int slot, Tenure begun) {
            assertThat(tenures).doesNotContainKey(slot);
            tenures.put(slot, begun);
        }

        @Override
        public CompletableFuture<Void> standsBy(int slot) {
            assertThat(tenures.remove(slot)).isNotNull();
            return CompletableFuture.completedFuture(null);
        }
    }

    /** All gateways take turns; no slot is ever decided by two. */
    private void pass(Duration time) throws IOException {
        for (long tick = 0; tick < time.toMillis(); tick += 200) {
            etcd.pass(Duration.ofMillis(200));
            for (Gateway gateway : List.copyOf(running)) {
                gateway.turn();
            }
            running.forEach(Gateway::hear);
            Set<Integer> decided = new HashSet<>();
            running.forEach(gateway -> gateway.tenures.forEach((slot, tenure) ->
                    assertThat(!tenure.covers(etcd.now) || decided.add(slot)).isTrue()));
        }
    }

    /** What rendezvous hashing gives a gateway. */
    private static Set<Integer> share(String of, List<String> among) {
        Rendezvous rendezvous = new Rendezvous(RULES.slots(), among);
        Set<Integer> share = new HashSet<>();
        for (int slot = 0; slot < RULES.slots(); slot++) {
            if (rendezvous.order(slot).get(0).equals(of)) {
                share.add(slot);
            }
        }
        assertThat(share).as("a share that shows something").isNotEmpty().hasSizeLessThan(RULES.slots());
        return share;
    }

    @Test
    void theFirstGateway_decidesForEverything_atOnce() throws IOException {
        Gateway first = new Gateway("a", "a:1");
        first.turn();
        assertThat(first.tenures).hasSize(RULES.slots());
    }

    @Test
    void aGatewayThatJoins_getsItsShare_onceItHasRunForAWhile_withoutCredit() throws IOException {
        Gateway first = new Gateway("a", "a:1");
        pass(Duration.ofSeconds(5));
        Gateway second = new Gateway("b", "b:1");
        pass(Duration.ofSeconds(11));
        assertThat(second.tenures).isEmpty();

        pass(Duration.ofSeconds(10));
        assertThat(second.tenures.keySet()).isEqualTo(share("b", List.of("a", "b")));
        assertThat(first.tenures.keySet()).isEqualTo(share("a", List.of("a", "b")));
        assertThat(second.credits()).containsExactly(Duration.ZERO);
    }

    @Test
    void slotsAreHandedOver_oneAtATime() throws IOException {
        new Gateway("a", "a:1");
        Gateway second = new Gateway("b", "b:1");
        int before = 0;
        for (int tick = 0; tick < 100; tick++) {
            pass(Duration.ofMillis(200));
            assertThat(second.tenures).hasSizeBetween(before, before + 1);
            before = second.tenures.size();
        }
        assertThat(before).isPositive();
    }

    @Test
    void t1_afterACrash_theOthersTakeEverything_withCredit() throws IOException {
        Gateway first = new Gateway("a", "a:1");
        Gateway second = new Gateway("b", "b:1");
        Gateway third = new Gateway("c", "c:1");
        pass(Duration.ofSeconds(30));
        first.kill();
        pass(Duration.ofSeconds(3));

        Set<Integer> decided = new HashSet<>(second.tenures.keySet());
        decided.addAll(third.tenures.keySet());
        assertThat(decided).hasSize(RULES.slots());
        share("a", List.of("a", "b", "c")).forEach(slot -> assertThat(second.tenures
                        .getOrDefault(slot, third.tenures.get(slot))
                        .credit())
                .isEqualTo(CREDIT));
    }

    @Test
    void aGatewayThatEnds_handsOverAtOnce_andClaimsNothingMore() throws IOException {
        Gateway first = new Gateway("a", "a:1");
        Gateway second = new Gateway("b", "b:1");
        pass(Duration.ofSeconds(5));
        first.leave();
        pass(Duration.ofMillis(600));

        assertThat(second.tenures).hasSize(RULES.slots());
        assertThat(second.credits()).containsExactly(Duration.ZERO);
        pass(Duration.ofSeconds(20));
        assertThat(first.tenures).isEmpty();
        first.close();
    }

    @Test
    void aGatewayThatIsNotReached_stepsDown_andLaterWaitsForItsShareLikeANewOne() throws IOException {
        Gateway first = new Gateway("a", "a:1");
        Gateway second = new Gateway("b", "b:1");
        pass(Duration.ofSeconds(30));
        first.reachability = new Reachability(Set.of("b:1"), Set.of());
        pass(Duration.ofSeconds(6));
        assertThat(first.tenures).hasSize(RULES.slots());

        Map<Integer, Tenure> taken = Map.copyOf(first.tenures);
        pass(Duration.ofSeconds(30));
        first.reachability = Reachability.FULL;
        pass(Duration.ofSeconds(11));
        assertThat(first.tenures).isEqualTo(taken);
        pass(Duration.ofSeconds(10));
        assertThat(second.tenures.keySet()).isEqualTo(share("b", List.of("a", "b")));
    }

    /** A standby refuses what it cannot pass on: nodes that know one gateway alone must find everything there. */
    @Test
    void gatewaysThatCannotAskEachOther_doNotShare() throws IOException {
        Gateway first = new Gateway("a", null);
        Gateway second = new Gateway("b", null);
        Gateway third = new Gateway("c", null);
        pass(Duration.ofSeconds(30));
        assertThat(first.tenures).hasSize(RULES.slots());
        first.kill();
        pass(Duration.ofSeconds(4));

        assertThat(List.of(second.tenures.size(), third.tenures.size())).containsExactlyInAnyOrder(0, RULES.slots());
    }

    @Test
    void aSlotThatIsLost_isTakenAgain_withoutCredit() throws IOException {
        Gateway only = new Gateway("a", "a:1");
        pass(Duration.ofSeconds(5));
        long before = only.slots.token(3);
        only.slots.lose(3);
        assertThat(only.slots.token(3)).isZero();
        pass(Duration.ofMillis(400));

        assertThat(only.slots.token(3)).isGreaterThan(before);
        assertThat(only.tenures.get(3).credit()).isZero();
    }

    @Test
    void t1_theNextGatewayGivesCredit_ifTheOneBeforeHasJustBegun() throws IOException {
        Gateway first = new Gateway("a", "a:1");
        first.turn();
        assertThat(first.credits()).containsExactly(CREDIT);
        first.close();
        Gateway second = new Gateway("b", "b:1");
        second.turn();

        assertThat(second.credits()).containsExactly(CREDIT);
    }

    @Test
    void t1_aGatewayGivesCredit_afterItsOwnRestart() throws IOException {
        Gateway before = new Gateway("a", "a:1");
        before.turn();
        before.kill(); // perhaps as soon as it has taken over
        Gateway again = new Gateway("a", "a:1");
        again.turn();

        assertThat(again.credits()).containsExactly(CREDIT);
    }

    @Test
    void aGatewayThatStoppedWhileEtcdEndedItsLease_beginsAnew() throws IOException {
        Gateway only = new Gateway("a", "a:1");
        pass(Duration.ofSeconds(1));
        etcd.pass(Duration.ofSeconds(3));
        assertThat(only.tenures.get(0).covers(etcd.now)).isFalse();
        pass(Duration.ofSeconds(1));

        assertThat(only.tenures).hasSize(RULES.slots());
        assertThat(only.tenures.get(0).covers(etcd.now)).isTrue();
    }
}
