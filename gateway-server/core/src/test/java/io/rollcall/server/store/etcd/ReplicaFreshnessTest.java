package io.rollcall.server.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.etcd.Event;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.testing.TestTicker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the freshness of a record store's watches. The simulation covers the registry's watch. */
class ReplicaFreshnessTest {
    private static final Duration LONG = ReplicaFreshness.STALE_AFTER.plusMillis(1);

    private final ReliableEtcd etcd = new ReliableEtcd();
    private final EtcdKeys keys = new EtcdKeys("/rollcall/");
    private final TestTicker clock = new TestTicker();
    private final ReplicaFreshness own = new ReplicaFreshness(etcd, keys, clock);
    private final ReplicaFreshness peer = new ReplicaFreshness(etcd, keys, clock);
    private EtcdRecordStore peerStore;
    private Etcd.Listener accounts;
    private Etcd.Listener blocks;
    private Etcd.Listener peerAccounts;

    @BeforeEach
    void load() throws IOException {
        EtcdRecordStore store = StoreInternals.recordStore(etcd, keys, own);
        accounts = watch(store, Kind.ACCOUNT);
        blocks = watch(store, Kind.CERTIFICATE_BLOCK);
        peerStore = StoreInternals.recordStore(etcd, keys, peer);
        peerAccounts = watch(peerStore, Kind.ACCOUNT);
    }

    private Etcd.Listener watch(EtcdRecordStore store, Kind kind) throws IOException {
        store.all(kind, (_, _) -> {});
        return etcd.listeners.getLast();
    }

    private List<Event> addAccountAtThePeer() throws IOException {
        assertThat(peerStore.commit(List.of(new RecordStore.Change(Kind.ACCOUNT, "anna", null, "{}"))))
                .isTrue();
        List<Event> events = etcd.etcd.since(keys.records(), etcd.etcd.revision());
        peerAccounts.changed(events);
        return events;
    }

    @Test
    void r2_theStateIsConfirmed_onlyWhenEveryWatchHasReachedTheProbe() throws IOException {
        List<Event> events = addAccountAtThePeer();
        clock.advance(LONG);
        own.probe();
        accounts.changed(events);
        assertThat(own.age()).isEqualTo(LONG);

        blocks.progressed(etcd.etcd.revision());
        assertThat(own.age()).isZero();
    }

    @Test
    void r2_aLateConfirmation_countsFromWhenTheProbeWasSent() throws IOException {
        List<Event> events = addAccountAtThePeer();
        clock.advance(Duration.ofSeconds(1));
        own.probe();
        clock.advance(LONG);
        accounts.changed(events);
        blocks.progressed(etcd.etcd.revision());
        assertThat(own.age()).isEqualTo(LONG);
    }

    @Test
    void r2_progressWithoutAProbe_confirmsNothing() {
        clock.advance(LONG);
        accounts.progressed(etcd.etcd.revision());
        blocks.progressed(etcd.etcd.revision());
        assertThat(own.age()).isEqualTo(LONG);
    }

    @Test
    void i2_aStaleGateway_isBehindUntilItHasThePeersChange() throws IOException {
        List<Event> events = addAccountAtThePeer();
        own.compareWith(peer.latestChanges());
        assertThat(own.isBehind()).as("within the normal replication delay").isFalse();

        clock.advance(LONG);
        assertThat(own.isBehind()).isTrue();
        own.compareWith(Map.of());
        assertThat(own.isBehind()).as("after the report of another stale peer").isTrue();

        accounts.changed(events);
        assertThat(own.isBehind()).isFalse();
        assertThat(own.age()).isEqualTo(LONG);
    }

    @Test
    void r2_afterAnOutage_aGatewayHasTimeToReceiveThePeersFirstChange() throws IOException {
        clock.advance(LONG);
        addAccountAtThePeer();

        own.compareWith(peer.latestChanges());
        assertThat(own.isBehind()).isFalse();

        clock.advance(ReplicaFreshness.CATCH_UP_TIME);
        own.compareWith(peer.latestChanges());
        assertThat(own.isBehind()).isTrue();
    }

    @Test
    void r2_aPeerThatOnlySawUnrelatedWrites_doesNotPutTheGatewayBehind() {
        peerAccounts.progressed(etcd.etcd.revision() + 10);
        clock.advance(LONG);
        own.compareWith(peer.latestChanges());
        assertThat(own.isBehind()).isFalse();
    }

    @Test
    void r2_aStoppedReplica_isNeverConfirmed() throws IOException {
        own.cursor(keys.records(Kind.ACCOUNT.name())).stop();
        clock.advance(LONG);
        own.probe();
        assertThat(own.age()).isEqualTo(LONG);
    }

    @Test
    void e4_catchingUp_needsALaterProbe_thatEveryWatchHasReached() throws IOException {
        List<Event> events = addAccountAtThePeer();
        own.probe();
        CompletableFuture<Boolean> caughtUp = own.catchUp();
        accounts.changed(events);
        blocks.progressed(etcd.etcd.revision());
        assertThat(caughtUp).isNotDone();

        assertThat(peerStore.commit(List.of(new RecordStore.Change(Kind.CERTIFICATE_BLOCK, "a", null, "{}"))))
                .isTrue();
        own.probe();
        accounts.progressed(etcd.etcd.revision());
        assertThat(caughtUp).isNotDone();

        blocks.changed(etcd.etcd.since(keys.records(), etcd.etcd.revision()));
        assertThat(caughtUp).isCompletedWithValue(true);
    }
}
