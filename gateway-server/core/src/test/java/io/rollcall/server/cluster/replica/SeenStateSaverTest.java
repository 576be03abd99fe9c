package io.rollcall.server.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.cluster.ownership.SlotRules;
import io.rollcall.server.cluster.ownership.SteppedGateway;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.SteppedRegistry;
import io.rollcall.server.store.etcd.Etcd;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.EtcdStore;
import io.rollcall.server.store.etcd.ReliableEtcd;
import io.rollcall.server.store.etcd.SeenRevision;
import io.rollcall.server.testing.DiscardingAuditSink;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SeenStateSaverTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final CallIdentity CALLER =
            new CallIdentity(new Caller.OperatorCaller(ALPHA, "admin"), "", "", "", "");

    private final EtcdKeys keys = new EtcdKeys("/rollcall/");
    private final List<Etcd.Listener> watches = new ArrayList<>();
    private final ReliableEtcd etcd = new ReliableEtcd() {
        @Override
        public WatchHandle watch(ByteString prefix, long from, Listener listener) {
            watches.add(listener);
            return () -> {};
        }
    };

    private final List<Runnable> dueWithin50Millis = new ArrayList<>();
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(0) {
        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
            if (unit.toMillis(delay) <= 50) {
                dueWithin50Millis.add(task);
            }
            return schedule(() -> {}, 0, unit);
        }
    };

    @Test
    void d3_aBootstrapGrant_isSavedWithin50Millis_evenIfTheWatchHangs(@TempDir Path dir) throws IOException {
        SecureRandom random = new SecureRandom();
        SteppedGateway gateway = new SteppedGateway(
                etcd,
                keys.prefix(),
                SeenRevision.in(dir, random),
                SlotRules.of(Duration.ofMinutes(5), Duration.ZERO),
                random,
                EtcdStore.TimeSource.real(() -> etcd.now),
                Runnable::run);
        SteppedRegistry registry = new SteppedRegistry(
                gateway.store, new DiscardingAuditSink(), List.of(ALPHA), List.of(), () -> etcd.now);
        long before = etcd.etcd.revision();
        gateway.tick();
        watches.getFirst().changed(etcd.etcd.since(keys.watched(), before + 1));
        registry.turn();
        new SeenStateSaver(gateway.store, timer).start();
        timer.shutdown();
        dueWithin50Millis.forEach(Runnable::run);

        var reply = registry.registry().of(ALPHA).submit(CALLER, Registrations.command(1, 1));
        registry.turn();
        assertThat(reply).isCompleted();
        assertThat(dir.resolve("etcd-keys.json")).content().doesNotContain("alpha");

        dueWithin50Millis.forEach(Runnable::run);
        assertThat(dir.resolve("etcd-keys.json")).content().contains("w/ns/alpha");
    }
}
