package io.rollcall.server.store.etcd;

import static io.rollcall.server.store.etcd.StoredFormat.FIRST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.cluster.ownership.SlotRules;
import io.rollcall.server.cluster.ownership.SteppedGateway;
import io.rollcall.server.registry.SteppedRegistry;
import io.rollcall.server.testing.DiscardingAuditSink;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the conditions under which gateways switch to a newer {@link StoredFormat}. {@code GatewayLossIT} tests a
 * rolling upgrade of real gateways.
 */
class RollingUpgradeTest {
    private static final Duration STABLE_FOR = Duration.ofSeconds(30);

    private final ReliableEtcd etcd = new ReliableEtcd();
    private final EtcdKeys keys = new EtcdKeys("/rollcall/");
    private final StoredFormat format = new StoredFormat(etcd, keys, () -> etcd.now);

    private int formatAfterAllSupport(int readByAll, Duration time) throws IOException {
        etcd.range(Requests.get(keys.format())).getKvsList().forEach(format::apply);
        format.raise(readByAll, STABLE_FOR);
        etcd.advance(time);
        format.raise(readByAll, STABLE_FOR);
        etcd.range(Requests.get(keys.format())).getKvsList().forEach(format::apply);
        return format.written();
    }

    @Test
    void theFormat_risesOnceAllHaveSupportedItForAWhile_andNeverFalls() throws IOException {
        open().store.close();
        assertThat(formatAfterAllSupport(FIRST + 1, STABLE_FOR.minusSeconds(1))).isEqualTo(FIRST);
        assertThat(formatAfterAllSupport(FIRST, STABLE_FOR))
                .as("a gateway of an earlier version has rejoined")
                .isEqualTo(FIRST);
        assertThat(formatAfterAllSupport(FIRST + 1, STABLE_FOR.minusSeconds(1))).isEqualTo(FIRST);
        assertThat(formatAfterAllSupport(FIRST + 1, Duration.ofSeconds(1))).isEqualTo(FIRST + 1);
        assertThat(formatAfterAllSupport(FIRST, STABLE_FOR)).isEqualTo(FIRST + 1);
        assertThat(formatAfterAllSupport(FIRST + 2, STABLE_FOR)).isEqualTo(FIRST + 2);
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
        int next = formatAfterAllSupport(StoredFormat.newest() + 1, STABLE_FOR);
        assertThatThrownBy(this::open)
                .hasMessageContaining("has format " + next)
                .hasMessageContaining("run the same version");
        assertThatThrownBy(new EtcdRegistry(etcd, new EtcdKeys(keys.prefix()))::read)
                .hasMessageContaining("has format " + next);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEarlierVersionThatMissedTheUpgrade_stopsParticipating(boolean isCompacted) throws IOException {
        SteppedGateway gateway = open();
        new SteppedRegistry(gateway.store, new DiscardingAuditSink(), List.of(), List.of(), () -> etcd.now);
        gateway.tick();
        assertThat(gateway.loop.isIsolated()).isFalse();

        formatAfterAllSupport(StoredFormat.newest() + 1, STABLE_FOR);
        Etcd.Listener replica = etcd.listeners.get(0);
        if (isCompacted) {
            replica.compacted(etcd.etcd.revision());
        } else {
            replica.changed(etcd.etcd.since(keys.format(), 1));
        }
        assertThat(gateway.store.isOutdated()).isTrue();
        assertThat(gateway.loop.isIsolated()).isTrue();
    }
}
