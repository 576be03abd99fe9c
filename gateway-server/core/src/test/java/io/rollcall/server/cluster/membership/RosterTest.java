package io.rollcall.server.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.registry.RosterListener;
import io.rollcall.server.registry.RosterListener.Entry;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.ReliableEtcd;
import io.rollcall.server.store.etcd.Requests;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests that each gateway finds the gateways that used the registry within the retention period. */
class RosterTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final Duration RETENTION = Duration.ofDays(30);

    private final ReliableEtcd etcd = new ReliableEtcd();
    private final EtcdKeys keys = new EtcdKeys("/rollcall/");
    private final TestClock clock = new TestClock(START);
    private final List<Entry> listed = new ArrayList<>();

    private Roster roster(String gateway) {
        return new Roster(etcd, keys, gateway, RETENTION, clock, new RosterListener() {
            @Override
            public void joined(String id, String registryId) {
                throw new AssertionError("the roster does not report the startup");
            }

            @Override
            public void listed(Entry entry) {
                listed.add(entry);
            }
        });
    }

    private List<Entry> update(Roster roster, String address, String... running) throws IOException {
        listed.clear();
        roster.update(address, Set.of(running));
        return listed;
    }

    @Test
    void aGatewayThatHasExited_isListedUntilTheRetentionPeriodEnds() throws IOException {
        update(roster("a"), "a:1");
        clock.advance(RETENTION.minusHours(1));
        assertThat(update(roster("b"), "b:1")).contains(new Entry("a", "a:1", START, START));
        clock.advance(Duration.ofHours(2));
        assertThat(update(roster("b"), "b:1")).extracting(Entry::gateway).containsExactly("b");
        assertThat(etcd.range(Requests.get(keys.roster("a"))).getKvsList()).isEmpty();
    }

    @Test
    void aRestart_keepsTheAddressAndTheTimeOfJoining() throws IOException {
        update(roster("a"), "a:1");
        clock.advance(Duration.ofDays(1));
        assertThat(update(roster("a"), "")).containsExactly(new Entry("a", "a:1", START, clock.instant()));
    }

    @Test
    void theRoster_isReadWhenAGatewayJoins_andEveryHour() throws IOException {
        Roster roster = roster("a");
        update(roster, "a:1", "a");
        update(roster("b"), "b:1");
        assertThat(update(roster, "a:1", "a")).isEmpty();
        assertThat(update(roster, "a:1", "a", "b")).extracting(Entry::gateway).containsExactly("b");
        clock.advance(Duration.ofHours(1));
        assertThat(update(roster, "a:1", "a", "b")).containsExactly(new Entry("a", "a:1", START, clock.instant()));
    }
}
