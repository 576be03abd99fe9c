package io.rollcall.server.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.cluster.ownership.SlotRules;
import io.rollcall.server.cluster.ownership.SteppedGateway;
import io.rollcall.server.registry.SteppedRegistry;
import io.rollcall.server.store.StorageFormat;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.testing.DiscardingAuditSink;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a gateway whose registry gets a newer format. {@code FormatFenceTest} tests the gateway that raises it. */
class FormatKeyTest {
    private static final int NEXT = StorageFormat.ETCD.newest() + 1;

    private final ReliableEtcd etcd = new ReliableEtcd();
    private final EtcdKeys keys = new EtcdKeys("/rollcall/");

    private void raiseFormat() throws IOException {
        etcd.writeIf(keys.key("unused"), 0, FormatKey.put(keys, NEXT));
    }

    private SteppedGateway open() throws IOException {
        return new SteppedGateway(
                etcd,
                keys.prefix(),
                SeenRevision.of("a"),
                SlotRules.of(Duration.ofMinutes(5), Duration.ZERO),
                new SecureRandom(),
                EtcdStore.TimeSource.real(() -> etcd.now),
                Runnable::run);
    }

    @Test
    void anEarlierVersion_neitherStarts_norMakesABackup() throws IOException {
        open().store.close();
        raiseFormat();
        assertThatThrownBy(this::open)
                .hasMessageContaining("has format " + NEXT)
                .hasMessageContaining("run the same version");
        assertThatThrownBy(new EtcdRegistry(etcd, new EtcdKeys(keys.prefix()))::read)
                .hasMessageContaining("has format " + NEXT);
    }

    @Test
    void d4_anEarlierVersionThatHasNotSeenTheUpgradeYet_cannotDeleteARecordThatItTakesForDamaged() throws IOException {
        EtcdStore store = open().store;
        EtcdRecordStore records = new EtcdRecordStore(etcd, keys, store.freshness(), store.rollbackDetector());
        assertThat(records.commit(List.of(new Change(Kind.INCIDENTS, "alpha", null, "newer"))))
                .isTrue();

        raiseFormat();

        assertThat(records.commit(List.of(new Change(Kind.INCIDENTS, "alpha", "newer", null))))
                .isFalse();
        assertThat(records.get(Kind.INCIDENTS, "alpha")).isEqualTo("newer");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEarlierVersionThatMissedTheUpgrade_stopsParticipating(boolean isCompacted) throws IOException {
        SteppedGateway gateway = open();
        new SteppedRegistry(gateway.store, new DiscardingAuditSink(), List.of(), List.of(), () -> etcd.now);
        gateway.tick();
        assertThat(gateway.loop.isIsolated()).isFalse();

        raiseFormat();
        Etcd.Listener replica = etcd.listeners.getFirst();
        if (isCompacted) {
            replica.compacted(etcd.etcd.revision());
        } else {
            replica.changed(etcd.etcd.since(keys.format(), 1));
        }
        assertThat(gateway.store.isOutdated()).isTrue();
        assertThat(gateway.loop.isIsolated()).isTrue();
    }
}
