package io.rollcall.server.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.store.etcd.EtcdException;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.EtcdRecordStore;
import io.rollcall.server.store.etcd.ReliableEtcd;
import io.rollcall.server.store.etcd.ReplicaFreshness;
import io.rollcall.server.store.etcd.StoreInternals;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.testing.TestTicker;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FreshnessMonitorTest {
    private final TestTicker clock = new TestTicker();
    private final Alarms alarms = new Alarms(Clock.systemUTC(), _ -> {});
    private boolean isReachable = true;
    private boolean isReplicating = true;
    private final ReliableEtcd etcd = new ReliableEtcd() {
        @Override
        public long revision(ByteString key) throws EtcdException {
            if (!isReachable) {
                throw new EtcdException("no response at " + clock.read(), false, new IOException("in a test"));
            }
            return super.revision(key);
        }
    };
    private final EtcdKeys keys = new EtcdKeys("/rollcall/");
    private final ReplicaFreshness freshness = new ReplicaFreshness(etcd, keys, clock);
    private final FreshnessMonitor monitor = new FreshnessMonitor(freshness, () -> isReplicating, alarms);

    private List<Alarm.AlarmType> alarmsAfter(Duration time) {
        for (long i = 0; i < time.dividedBy(ReplicaFreshness.PROBE_INTERVAL); i++) {
            clock.advance(ReplicaFreshness.PROBE_INTERVAL);
            monitor.check();
        }
        return alarms.all().stream().map(alarm -> alarm.subject().type()).toList();
    }

    @Test
    void r2_anOutage_raisesOneUnchangingAlarm_onceTheStateIsStale() {
        isReachable = false;
        assertThat(alarmsAfter(ReplicaFreshness.STALE_AFTER)).isEmpty();
        assertThat(alarmsAfter(Duration.ofSeconds(1))).containsExactly(Alarm.AlarmType.ETCD_UNREACHABLE);
        List<Alarm> raised = alarms.all();
        alarmsAfter(Duration.ofSeconds(10));
        assertThat(alarms.all()).isEqualTo(raised);

        isReachable = true;
        assertThat(alarmsAfter(ReplicaFreshness.PROBE_INTERVAL)).isEmpty();
    }

    @Test
    void r2_aWatchThatDeliversNothing_raisesTheLagAlarm() throws IOException {
        EtcdRecordStore store = StoreInternals.recordStore(etcd, keys, freshness);
        store.all(Kind.ACCOUNT, (_, _) -> {});
        assertThat(store.commit(List.of(new RecordStore.Change(Kind.ACCOUNT, "anna", null, "{}"))))
                .isTrue();
        assertThat(alarmsAfter(ReplicaFreshness.STALE_AFTER.plusSeconds(1))).isEmpty();
        assertThat(alarmsAfter(Duration.ofSeconds(2))).containsExactly(Alarm.AlarmType.REPLICA_LAG);

        isReplicating = false;
        assertThat(alarmsAfter(ReplicaFreshness.PROBE_INTERVAL))
                .as("after a rollback")
                .isEmpty();
    }
}
