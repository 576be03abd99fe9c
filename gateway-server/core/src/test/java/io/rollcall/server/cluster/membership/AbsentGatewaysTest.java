package io.rollcall.server.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.etcd.KeyValue;
import io.rollcall.net.HostPort;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.EtcdStore;
import io.rollcall.server.store.etcd.ReliableEtcd;
import io.rollcall.server.store.etcd.Requests;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which gateways the gateway "a" reports as absent, and when it raises the alarm about them. */
class AbsentGatewaysTest {
    private static final Duration TTL = Duration.ofSeconds(5);

    private final ReliableEtcd etcd = new ReliableEtcd();
    private final EtcdKeys keys = new EtcdKeys("/rollcall/");
    private final TestClock clock = new TestClock(Instant.parse("2026-01-01T00:00:00Z"));
    private final Alarms alarms = new Alarms(clock, _ -> {});
    private final Membership membership = new Membership(keys, "a", () -> 0);
    private final AbsentGateways absent = new AbsentGateways(etcd, keys, membership, alarms, clock);
    private StartedGateway self;

    /** A gateway that has published its membership record. */
    private final class StartedGateway {
        private final GatewayLease lease;
        private final MemberPublisher publisher;

        StartedGateway(String id, String address) throws IOException {
            clock.advance(Duration.ofSeconds(1));
            GatewayIdLock idLock = new GatewayIdLock(etcd, keys, id, id, EtcdStore.TimeSource.real(() -> 0));
            lease = new GatewayLease(etcd, idLock, TTL, TTL, () -> 0);
            publisher = new MemberPublisher(etcd, keys, id, lease, clock, () -> 0);
            publisher.advertise(address, "https://" + address);
            publisher.advertisePeerPort(HostPort.parse(address, 1), "peer");
            lease.tick();
            publisher.publish(false, 0);
        }

        void crash() throws IOException {
            lease.revoke();
        }

        void stop() throws IOException {
            publisher.reportLeaving();
            publisher.publish(false, 0);
            lease.revoke();
        }
    }

    @BeforeEach
    void startSelf() throws IOException {
        self = new StartedGateway("a", "a:1");
    }

    /** Delivers etcd's current keys, runs the periodic check, and returns the ids of the absent gateways. */
    private List<String> check() throws IOException {
        List<KeyValue> watched =
                etcd.range(Requests.all(keys.watched()).build()).getKvsList();
        membership.reset(watched, 0);
        absent.listener().reset(watched, 0);
        absent.check();
        return absent.all().stream().map(Member::id).toList();
    }

    private List<String> problems() {
        return alarms.all().stream().map(Alarm::problem).toList();
    }

    @Test
    void aLostGateway_raisesTheAlarm_untilItReturns() throws IOException {
        new StartedGateway("b", "b:1").crash();
        StartedGateway third = new StartedGateway("c", "c:1");
        clock.advance(Duration.ofDays(365));
        assertThat(check()).containsExactly("b");
        assertThat(problems()).containsExactly("redundancy is reduced, because a gateway is missing: b:1");

        third.crash();
        check();
        assertThat(problems()).containsExactly("redundancy is lost, because 2 gateways are missing: b:1, c:1");

        new StartedGateway("b", "b:2");
        new StartedGateway("c", "c:1");
        assertThat(check()).isEmpty();
        assertThat(problems()).isEmpty();
    }

    @Test
    void aStoppedGateway_raisesTheAlarmAfterTenMinutes_ifOnlyOneGatewayIsLeft() throws IOException {
        new StartedGateway("b", "b:1").stop();
        clock.advance(Duration.ofMinutes(10));
        assertThat(check()).containsExactly("b");
        assertThat(problems()).isEmpty();

        clock.advance(Duration.ofSeconds(1));
        assertThat(check()).containsExactly("b");
        assertThat(problems()).containsExactly("redundancy is lost, because a gateway is missing: b:1");
    }

    @Test
    void aStoppedGateway_isForgottenAfterTenMinutes_ifSeveralGatewaysAreLeft() throws IOException {
        new StartedGateway("b", "b:1").stop();
        StartedGateway third = new StartedGateway("c", "c:1");
        assertThat(check()).containsExactly("b");

        clock.advance(Duration.ofMinutes(10));
        assertThat(check()).isEmpty();
        assertThat(problems()).isEmpty();
        third.stop();
        assertThat(check()).containsExactly("c");
    }

    @Test
    void aNewGatewayAtTheSameAddress_replacesALostGatewayPermanently() throws IOException {
        new StartedGateway("b", "b:1").crash();
        StartedGateway replacement = new StartedGateway("new", "b:1");
        assertThat(check()).isEmpty();
        replacement.crash();
        assertThat(check()).containsExactly("new");
    }

    @Test
    void anOlderGatewayWithTheSameAddress_doesNotHideALostGateway() throws IOException {
        new StartedGateway("b", "a:1").crash();
        assertThat(check()).containsExactly("b");
    }

    @Test
    void thisGateway_isNotAbsentWhileItHasNoLease() throws IOException {
        self.crash();
        assertThat(check()).isEmpty();
    }

    @Test
    void dismiss_isRefusedForAGatewayThatHasReturned_evenBeforeTheWatchReportsIt() throws IOException {
        new StartedGateway("b", "b:1").crash();
        check();
        StartedGateway returned = new StartedGateway("b", "b:1");
        assertThat(absent.dismiss("b")).isFalse();
        check();
        assertThat(absent.dismiss("b")).isFalse();

        returned.crash();
        assertThat(check()).containsExactly("b");
        assertThat(absent.dismiss("b")).isTrue();
        assertThat(problems()).isEmpty();
        assertThat(check()).isEmpty();
    }
}
