package io.rollcall.server.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.AuditSink;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.SteppedRegistry;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the {@link StoredFormat} rises. {@code AnyGatewayMayBeLostIT} upgrades real gateways. */
class RollingUpgradeTest {
    private static final Duration STEADY = Duration.ofSeconds(30);

    private final SteadyEtcd etcd = new SteadyEtcd();
    private final EtcdKeys keys = new EtcdKeys("/rollcall/");
    private final StoredFormat format = new StoredFormat(etcd, keys, STEADY, () -> etcd.now);

    private int writtenOnceAllRead(int readByAll, Duration time) throws IOException {
        format.raise(readByAll);
        etcd.pass(time);
        format.raise(readByAll);
        etcd.range(Requests.get(keys.format())).getKvsList().forEach(format::take);
        return format.written();
    }

    @Test
    void itRises_onceAllHaveReadItForAWhile_andNeverFalls() throws IOException {
        assertThat(writtenOnceAllRead(2, STEADY.minusSeconds(1))).isOne();
        assertThat(writtenOnceAllRead(1, STEADY))
                .as("an earlier version is back on record")
                .isOne();
        assertThat(writtenOnceAllRead(2, STEADY.minusSeconds(1))).isOne();
        assertThat(writtenOnceAllRead(2, Duration.ofSeconds(1))).isEqualTo(2);
        assertThat(writtenOnceAllRead(1, STEADY)).isEqualTo(2);
        assertThat(writtenOnceAllRead(3, STEADY)).isEqualTo(3);
    }

    private EtcdStore open() throws IOException {
        return EtcdStore.open(
                etcd,
                keys.prefix(),
                SeenRevision.of("a"),
                SlotRules.of(Duration.ofMinutes(5), Duration.ZERO),
                new SecureRandom(),
                EtcdStore.Waiting.real(() -> etcd.now),
                Runnable::run);
    }

    @Test
    void anEarlierVersion_neitherStarts_norMakesABackup() throws IOException {
        open().close();
        int next = writtenOnceAllRead(StoredFormat.newest() + 1, STEADY);
        assertThatThrownBy(this::open)
                .hasMessageContaining("has format " + next)
                .hasMessageContaining("start the version");
        assertThatThrownBy(new EtcdRegistry(etcd, keys.prefix())::read).hasMessageContaining("has format " + next);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEarlierVersionThatWasAway_takesPartNoMore(boolean isCompacted) throws IOException {
        EtcdStore store = open();
        new SteppedRegistry(store, AuditSink.NONE, List.of(), List.of(), () -> etcd.now);
        store.tick();
        assertThat(store.isConnected()).isTrue();

        writtenOnceAllRead(StoredFormat.newest() + 1, STEADY);
        Etcd.Listener replica = etcd.listeners.get(0);
        if (isCompacted) {
            replica.compacted(etcd.etcd.revision());
        } else {
            replica.changed(etcd.etcd.since(keys.format(), 1));
        }
        assertThat(store.isOutdated()).isTrue();
        assertThat(store.isConnected()).isFalse();
    }

    @Test
    void theFirstFormat_isWrittenWithoutItsNumber_asVersionsBeforeFormatsReadIt() throws IOException {
        ByteString commit = Commit.write(
                new NamespaceName("alpha"), NamespaceState.empty(Instant.EPOCH), List.of(), StoredFormat.FIRST);
        assertThat(commit.toStringUtf8()).doesNotContain("format");
    }
}
