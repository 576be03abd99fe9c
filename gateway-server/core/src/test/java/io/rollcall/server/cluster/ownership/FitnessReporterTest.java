package io.rollcall.server.cluster.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.net.HostPort;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.cluster.membership.Fitness;
import io.rollcall.server.cluster.membership.GatewayIdLock;
import io.rollcall.server.cluster.membership.GatewayLease;
import io.rollcall.server.cluster.membership.MemberPublisher;
import io.rollcall.server.cluster.membership.Membership;
import io.rollcall.server.cluster.membership.WriteHealth;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.SteppedRegistry;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.audit.AuditSettings;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.EtcdStore;
import io.rollcall.server.store.etcd.ReliableEtcd;
import io.rollcall.server.store.etcd.Requests;
import io.rollcall.server.testing.FakeRegistryStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FitnessReporterTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final SlotRules RULES = SlotRules.of(Duration.ofSeconds(5), Duration.ofSeconds(5));
    private static final AuditSettings AUDIT = new AuditSettings(Duration.ofDays(1), 1 << 30, false);

    private final ReliableEtcd etcd = new ReliableEtcd();
    private final EtcdKeys keys = new EtcdKeys("/rollcall/");
    private final Ticker ticker = () -> etcd.now;
    private final Clock clock = Clock.systemUTC();
    private final Alarms alarms = new Alarms(clock, namespace -> {});
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stopTimer() {
        timer.shutdownNow();
    }

    /** All gateways share etcd, so a handover would only interrupt the heartbeats. */
    @Test
    void aFailedCommitToTheStore_doesNotMakeAGatewayUnfit(@TempDir Path dir) throws IOException {
        GatewayIdLock idLock = new GatewayIdLock(etcd, keys, "a", "a", EtcdStore.TimeSource.real(ticker));
        GatewayLease lease = new GatewayLease(etcd, idLock, RULES.ttl(), RULES.maxAckWindow(), ticker);
        lease.acquire();
        Membership membership = new Membership(keys, "a", ticker);
        MemberPublisher publisher = new MemberPublisher(etcd, keys, "a", lease, clock, ticker);
        publisher.advertise("a", "a");
        publisher.advertisePeerPort(new HostPort("a", 8092), "peer");
        SlotClaimer slots = new SlotClaimer(RULES, etcd, keys, lease, membership, ticker, Runnable::run);
        UnfitOwnerAlarm alarm = new UnfitOwnerAlarm(membership, slots, alarms, ticker);

        try (Audit audit = Audit.open(dir, Optional.empty(), AUDIT, clock, ticker, "1", alarms)) {
            FakeRegistryStore store = new FakeRegistryStore();
            SteppedRegistry stepped = new SteppedRegistry(store, audit.changes(), List.of(ALPHA), List.of(), ticker);
            store.setFailing(true);
            stepped.registry().of(ALPHA).submit(Registrations.command(1, 11));
            stepped.turn();
            assertThat(stepped.registry().storeHealth().isWritable()).isFalse();

            new FitnessReporter(membership, publisher, audit, new WriteHealth(ticker), alarm, timer)
                    .start(stepped.registry(), new TrustPolicies((holder, serial) -> false));
            publisher.publish(false, 0);
        }
        membership.reset(etcd.range(Requests.all(keys.watched()).build()).getKvsList(), etcd.etcd.revision());
        assertThat(membership.all().get(0).fitness()).isEqualTo(new Fitness(Set.of("alpha"), Set.of(), true, Set.of()));
    }
}
