package io.rollcall.server.cluster.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.net.HostPort;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.cluster.membership.GatewayIdLock;
import io.rollcall.server.cluster.membership.GatewayLease;
import io.rollcall.server.cluster.membership.MemberPublisher;
import io.rollcall.server.cluster.membership.Membership;
import io.rollcall.server.cluster.membership.Reachability;
import io.rollcall.server.registry.Ownership;
import io.rollcall.server.store.etcd.CommitFence;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.EtcdStore;
import io.rollcall.server.store.etcd.ReliableEtcd;
import io.rollcall.server.store.etcd.Requests;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Tests which gateway owns which slots (groups of namespaces), and when a new owner grants a "credit". The credit is
 * extra time that is added to node leases after a takeover, because the previous owner may still be acknowledging
 * heartbeats (T1).
 */
class SlotClaimerTest {
    private static final SlotRules RULES =
            new SlotRules(8, Duration.ofSeconds(2), Duration.ofSeconds(1), Duration.ofSeconds(12));
    /**
     * The expected extension of node leases after a takeover: the etcd lease TTL plus the grace period, with a 2%
     * margin for clock drift.
     */
    private static final Duration CREDIT = Duration.ofMillis(3_060);

    private static final Duration MOMENT = Duration.ofSeconds(1);

    private final ReliableEtcd etcd = new ReliableEtcd();
    private final EtcdKeys keys = new EtcdKeys("/rollcall/");
    private final List<Gateway> running = new ArrayList<>();

    /**
     * The part of a gateway that acquires slots and publishes the gateway's membership record. This class does work
     * only when the test calls it.
     */
    private final class Gateway implements CommitFence.Listener {
        private final Membership membership;
        private final GatewayLease lease;
        private final SlotClaimer slots;
        private final Map<Integer, Ownership> owned = new TreeMap<>();
        private final MemberPublisher publisher;
        private long next;
        private boolean isClaiming = true;

        /** @param peers the address of the gateway's peer port */
        Gateway(String id, String peers) throws IOException {
            GatewayIdLock idLock = new GatewayIdLock(etcd, keys, id, id, EtcdStore.TimeSource.real(() -> etcd.now));
            lease = new GatewayLease(etcd, idLock, RULES.ttl(), RULES.maxAckWindow(), () -> etcd.now);
            membership = new Membership(keys, id, () -> etcd.now);
            publisher = new MemberPublisher(
                    etcd, keys, id, lease, Clock.fixed(Instant.EPOCH, ZoneOffset.UTC), () -> etcd.now);
            publisher.advertise(id, id);
            publisher.advertisePeerPort(HostPort.parse(peers, 0), peers);
            slots = new SlotClaimer(RULES, etcd, keys, lease, membership, () -> etcd.now, Runnable::run);
            lease.acquire();
            slots.follow(this);
            List<KeyValue> watched =
                    etcd.range(Requests.all(keys.watched()).build()).getKvsList();
            membership.reset(watched, etcd.etcd.revision());
            slots.reset(watched, etcd.etcd.revision());
            next = etcd.etcd.revision() + 1;
            running.add(this);
        }

        void step() throws IOException {
            if (isClaiming) {
                slots.tick();
            } else {
                assertThat(lease.tick()).isTrue();
            }
            publisher.publish(slots.hasSteppedDown(), next - 1);
            deliverEvents();
        }

        void deliverEvents() {
            for (Event event : etcd.etcd.since(keys.watched(), next)) {
                next = event.getKv().getModRevision() + 1;
                membership.changed(event);
                slots.changed(event);
            }
        }

        void leave() {
            publisher.reportLeaving();
            assertThat(slots.leave()).isCompleted();
        }

        void close() {
            running.remove(this);
            slots.close();
        }

        void kill() {
            running.remove(this);
        }

        Set<Duration> credits() {
            return owned.values().stream().map(Ownership::credit).collect(Collectors.toSet());
        }

        @Override
        public void promoted(int slot, Ownership ownership) {
            assertThat(owned).doesNotContainKey(slot);
            owned.put(slot, ownership);
        }

        @Override
        public CompletableFuture<Void> demoted(int slot) {
            assertThat(owned.remove(slot)).isNotNull();
            return CompletableFuture.completedFuture(null);
        }
    }

    /** Advances time while running all gateways, and asserts that no slot ever has two active owners. */
    private void advance(Duration time) throws IOException {
        for (long tick = 0; tick < time.toMillis(); tick += 200) {
            etcd.advance(Duration.ofMillis(200));
            for (Gateway gateway : List.copyOf(running)) {
                gateway.step();
            }
            running.forEach(Gateway::deliverEvents);
            Set<Integer> ownedSlots = new HashSet<>();
            running.forEach(gateway -> gateway.owned.forEach(
                    (slot, ownership) -> assertThat(!ownership.covers(etcd.now) || ownedSlots.add(slot))
                            .isTrue()));
        }
    }

    /** Returns the slots that rendezvous hashing assigns to a gateway. */
    private static Set<Integer> share(String gatewayId, List<String> gatewayIds) {
        Set<Integer> share = new HashSet<>();
        for (int slot = 0; slot < RULES.slots(); slot++) {
            if (Collections.min(gatewayIds, Rendezvous.order(slot)).equals(gatewayId)) {
                share.add(slot);
            }
        }
        assertThat(share)
                .as("the gateway must be assigned some but not all slots")
                .isNotEmpty()
                .hasSizeLessThan(RULES.slots());
        return share;
    }

    @Test
    void whileEtcdIsFull_noSlotIsHandedOver() throws IOException {
        Gateway first = new Gateway("a", "a:1");
        advance(MOMENT);
        Gateway second = new Gateway("b", "b:1");
        advance(MOMENT);

        etcd.reportsFull = true;
        advance(RULES.rebalanceDelay().multipliedBy(2));
        assertThat(first.owned).hasSize(8);

        etcd.reportsFull = false;
        advance(RULES.rebalanceDelay());
        assertThat(second.owned).isNotEmpty();
    }

    @Test
    void aGatewayThatCannotRenewItsLease_stopsCountingItsSlots_withoutAnEventFromEtcd() throws IOException {
        Gateway gateway = new Gateway("a", "a:1");
        gateway.step();
        assertThat(gateway.slots.ownedCount()).isEqualTo(8);

        etcd.now += CREDIT.toNanos();
        assertThat(gateway.slots.ownedCount()).isZero();
    }

    @Test
    void theFirstGateway_ownsAllSlotsImmediately() throws IOException {
        Gateway first = new Gateway("a", "a:1");
        first.step();
        assertThat(first.owned).hasSize(RULES.slots());
    }

    /** A starting gateway has no lease yet, so it could mistake a key that has no lease for its own claim. */
    @Test
    void aClaimWithoutALease_doesNotPromoteAStartingGateway() throws IOException {
        etcd.txn(TxnRequest.newBuilder()
                .addSuccess(Requests.put(keys.slot(0), ByteString.copyFromUtf8("b"), 0))
                .build());
        assertThat(new Gateway("a", "a:1").owned).isEmpty();
    }

    @Test
    void aGatewayThatJoins_getsItsShare_onceItHasRunForAWhile_withoutCredit() throws IOException {
        Gateway first = new Gateway("a", "a:1");
        advance(Duration.ofSeconds(5));
        Gateway second = new Gateway("b", "b:1");
        advance(Duration.ofSeconds(11));
        assertThat(second.owned).isEmpty();

        advance(Duration.ofSeconds(10));
        assertThat(second.owned.keySet()).isEqualTo(share("b", List.of("a", "b")));
        assertThat(first.owned.keySet()).isEqualTo(share("a", List.of("a", "b")));
        assertThat(second.credits()).containsExactly(Duration.ZERO);
    }

    @Test
    void slotsAreHandedOver_oneAtATime() throws IOException {
        new Gateway("a", "a:1");
        Gateway second = new Gateway("b", "b:1");
        int before = 0;
        for (int tick = 0; tick < 100; tick++) {
            advance(Duration.ofMillis(200));
            assertThat(second.owned).hasSizeBetween(before, before + 1);
            before = second.owned.size();
        }
        assertThat(before).isPositive();
    }

    @Test
    void t1_afterACrash_theOthersClaimAllSlots_withCredit() throws IOException {
        Gateway first = new Gateway("a", "a:1");
        Gateway second = new Gateway("b", "b:1");
        Gateway third = new Gateway("c", "c:1");
        advance(Duration.ofSeconds(30));
        first.kill();
        advance(Duration.ofSeconds(3));

        Set<Integer> ownedSlots = new HashSet<>(second.owned.keySet());
        ownedSlots.addAll(third.owned.keySet());
        assertThat(ownedSlots).hasSize(RULES.slots());
        share("a", List.of("a", "b", "c"))
                .forEach(slot -> assertThat(second.owned
                                .getOrDefault(slot, third.owned.get(slot))
                                .credit())
                        .isEqualTo(CREDIT));
    }

    @Test
    void aLeavingGateway_releasesItsSlotsImmediately_andClaimsNoMore() throws IOException {
        Gateway first = new Gateway("a", "a:1");
        Gateway second = new Gateway("b", "b:1");
        advance(Duration.ofSeconds(5));
        first.leave();
        advance(Duration.ofMillis(600));

        assertThat(second.owned).hasSize(RULES.slots());
        assertThat(second.credits()).containsExactly(Duration.ZERO);
        advance(Duration.ofSeconds(20));
        assertThat(first.owned).isEmpty();
        first.close();
    }

    /** If two releases put a namespace into different slots, it could have two owners during an upgrade. */
    @Test
    void theNumberOfSlots_andTheSlotOfANamespace_areUnchanged() throws IOException {
        SlotClaimer slots = new Gateway("a", "a:1").slots;

        assertThat(SlotRules.of(RULES.ttl(), RULES.grace()).slots()).isEqualTo(64);
        assertThat(List.of("alpha", "beta", "gamma", "delta"))
                .map(name -> slots.slotOf(new NamespaceName(name)))
                .containsExactly(1, 1, 4, 3);
    }

    @Test
    void theStoredValuesOfASlot_areUnchanged() throws IOException {
        Gateway first = new Gateway("a", "a:1");
        new Gateway("b", "b:1");
        advance(Duration.ofSeconds(5));
        long before = etcd.etcd.revision();
        first.leave();
        advance(Duration.ofMillis(600));

        assertThat(etcd.etcd.since(keys.slots(), before + 1))
                .map(event -> event.getKv().getValue().toStringUtf8())
                .contains("released", "b");
    }

    @Test
    void anUnreachableGateway_stepsDown_andLaterWaitsForItsShareLikeANewOne() throws IOException {
        Gateway first = new Gateway("a", "a:1");
        Gateway second = new Gateway("b", "b:1");
        advance(Duration.ofSeconds(30));
        first.publisher.reportReachability(new Reachability(Set.of("b:1"), Set.of()));
        advance(Duration.ofSeconds(6));
        assertThat(first.owned).hasSize(RULES.slots());

        Map<Integer, Ownership> taken = Map.copyOf(first.owned);
        advance(Duration.ofSeconds(30));
        first.publisher.reportReachability(Reachability.FULL);
        advance(Duration.ofSeconds(11));
        assertThat(first.owned).isEqualTo(taken);
        advance(Duration.ofSeconds(10));
        assertThat(second.owned.keySet()).isEqualTo(share("b", List.of("a", "b")));
    }

    /** Asserts that no slot changes its owner, even briefly, for several times the rebalance delay. */
    private void assertStable() throws IOException {
        List<Map<Integer, Ownership>> before =
                running.stream().map(gateway -> Map.copyOf(gateway.owned)).toList();
        advance(Duration.ofSeconds(40));
        assertThat(running.stream().map(gateway -> gateway.owned)).containsExactlyElementsOf(before);
    }

    @Test
    void aGatewayThatCannotWrite_handsOverImmediately_andLaterWaitsForItsShareLikeANewOne() throws IOException {
        Gateway first = new Gateway("a", "a:1");
        Gateway second = new Gateway("b", "b:1");
        advance(Duration.ofSeconds(30));
        first.publisher.reportWritable(false);
        advance(MOMENT);
        assertThat(second.owned).hasSize(RULES.slots());
        assertStable();

        first.publisher.reportWritable(true);
        advance(Duration.ofSeconds(11));
        assertThat(first.owned).isEmpty();
        advance(Duration.ofSeconds(10));
        assertThat(first.owned.keySet()).isEqualTo(share("a", List.of("a", "b")));
    }

    @Test
    void aGatewayThatCannotWrite_keepsItsSlots_untilAnotherOneCan() throws IOException {
        Gateway first = new Gateway("a", "a:1");
        advance(Duration.ofSeconds(5));
        Gateway second = new Gateway("b", "b:1");
        first.publisher.reportWritable(false);
        second.publisher.reportWritable(false);
        assertStable();

        second.publisher.reportWritable(true);
        advance(MOMENT);
        assertThat(first.owned).isEmpty();
    }

    @Test
    void ifAFitterGatewayDoesNotClaimTheSlots_theOwnerTakesThemBack_andPausesBeforeItTriesAgain() throws IOException {
        Gateway first = new Gateway("a", "a:1");
        advance(Duration.ofSeconds(5));
        Gateway stuck = new Gateway("b", "b:1");
        stuck.isClaiming = false;
        first.publisher.reportWritable(false);
        advance(Duration.ofSeconds(2));
        assertThat(first.owned)
                .as("a fitter gateway gets a lease TTL to claim the slots")
                .isEmpty();
        advance(Duration.ofSeconds(2));
        Map<Integer, Ownership> takenBack = Map.copyOf(first.owned);
        advance(Duration.ofSeconds(8));
        assertThat(first.owned).hasSize(RULES.slots()).isEqualTo(takenBack);

        stuck.isClaiming = true;
        advance(Duration.ofSeconds(5));
        assertThat(stuck.owned).hasSize(RULES.slots());
    }

    @Test
    void aLostSlot_isReclaimed_withoutCredit() throws IOException {
        Gateway only = new Gateway("a", "a:1");
        advance(Duration.ofSeconds(5));
        long before = only.slots.token(3);
        only.slots.lose(3);
        assertThat(only.slots.token(3)).isZero();
        advance(Duration.ofMillis(400));

        assertThat(only.slots.token(3)).isGreaterThan(before);
        assertThat(only.owned.get(3).credit()).isZero();
    }

    @Test
    void t1_aNewOwnerGivesCredit_ifThePreviousOwnerWasJustPromoted() throws IOException {
        Gateway first = new Gateway("a", "a:1");
        first.step();
        assertThat(first.credits()).containsExactly(CREDIT);
        first.close();
        Gateway second = new Gateway("b", "b:1");
        second.step();

        assertThat(second.credits()).containsExactly(CREDIT);
    }

    @Test
    void t1_aGatewayGivesCredit_afterItsOwnRestart() throws IOException {
        Gateway before = new Gateway("a", "a:1");
        before.step();
        // The process dies right after acquiring its slots. The previous owner of the slots may still be acknowledging
        // heartbeats, so the restarted process must also extend the node leases.
        before.kill();
        Gateway restarted = new Gateway("a", "a:1");
        restarted.step();

        assertThat(restarted.credits()).containsExactly(CREDIT);
    }

    @Test
    void aGatewayWhoseLeaseExpiredDuringAPause_reclaimsItsSlots() throws IOException {
        Gateway only = new Gateway("a", "a:1");
        advance(Duration.ofSeconds(1));
        etcd.advance(Duration.ofSeconds(3));
        assertThat(only.owned.get(0).covers(etcd.now)).isFalse();
        advance(Duration.ofSeconds(1));

        assertThat(only.owned).hasSize(RULES.slots());
        assertThat(only.owned.get(0).covers(etcd.now)).isTrue();
    }
}
