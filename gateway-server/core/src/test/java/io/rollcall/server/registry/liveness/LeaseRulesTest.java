package io.rollcall.server.registry.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.LeaseVerdict;
import io.rollcall.server.registry.LeaseVerdict.Kind;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.testing.TestTicker;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/**
 * Tests how {@link LeaseRules} decides whether a node's status must change. The cases include exact timeout boundaries
 * and a heartbeat that arrives during the decision.
 */
class LeaseRulesTest {
    private static final Settings SETTINGS = TestSettings.DEFAULTS
            .with(Setting.HEARTBEAT_INTERVAL, Duration.ofSeconds(10))
            .with(Setting.SUSPECT_AFTER, Optional.of(Duration.ofSeconds(25)))
            .with(Setting.NODE_TIMEOUT, Duration.ofSeconds(60))
            .with(Setting.FAILED_RETENTION, Duration.ofMinutes(10))
            .with(Setting.STREAM_GRACE, Duration.ofSeconds(2));
    private static final Session NODE_1 = new Session(NodeId.of(1), new Incarnation(11, false));

    private final TestTicker ticker = new TestTicker();
    private Lease lease = new Lease(NODE_1, ticker.read(), TestSettings.TIMING, ConcurrentHashMap.newKeySet());
    /** The number of clock reads after which a heartbeat is injected, or 0 to inject none. */
    private int readsUntilHeartbeat;

    // GatewayPauses treats a late call to tick() as a gateway pause, and these tests never call tick(). A tick period
    // of one hour ensures that no pause is detected.
    private final GatewayPauses pauses = new GatewayPauses(this::nanos, Duration.ofHours(1), Duration.ofHours(1));
    private final LeaseRules rules = new LeaseRules(SETTINGS.leases(_ -> Optional.empty()), pauses);

    @Test
    void aLease_isNearlyOverdue_oneHeartbeatIntervalBeforeItsTimeout() {
        ticker.advance(Duration.ofSeconds(50));
        assertThat(rules.isNearlyOverdue(lease)).isFalse();
        ticker.advance(Duration.ofNanos(1));
        assertThat(rules.isNearlyOverdue(lease)).isTrue();
        lease.end(ticker.read());
        assertThat(rules.isNearlyOverdue(lease)).isFalse();
    }

    /**
     * Verifies for every node status that {@code canSkip} never skips a lease for which {@code evaluate} would return a
     * status change.
     */
    @Test
    void aSkippableLease_neverHasAVerdict() {
        int skippable = 0;
        for (NodeStatus status : NodeStatus.values()) {
            for (int ageSeconds : new int[] {0, 1, 2, 3, 25, 26, 50, 51, 60, 61, 600, 601}) {
                for (boolean isBroken : new boolean[] {false, true}) {
                    for (boolean isSealed : new boolean[] {false, true}) {
                        lease = agedLease(status, ageSeconds, isBroken);
                        if (isSealed) {
                            lease.sealIf(_ -> true);
                        }
                        boolean canSkip = rules.canSkip(lease, ticker.read());
                        skippable += canSkip ? 1 : 0;
                        boolean isNearlyOverdue = rules.isNearlyOverdue(lease);
                        assertThat(canSkip
                                        && (isNearlyOverdue
                                                || lease.isSealed()
                                                || evaluate(status).isPresent()))
                                .as("%s, %s s, broken %s, sealed %s", status, ageSeconds, isBroken, isSealed)
                                .isFalse();
                    }
                }
            }
        }
        // The loops above try 12 ages. An active node's lease is skippable at 5 of them (up to 25 s), and only if
        // isSealed and isBroken are both false. A failed node's lease is skippable at 11 of them (up to 600 s), with
        // all 4 combinations of the two flags.
        assertThat(skippable).isEqualTo(5 + 4 * 11);
    }

    /**
     * Returns a lease for a node with the given status. The node's last heartbeat was {@code ageSeconds} ago; for a
     * failed node, the lease expired that long ago.
     */
    private Lease agedLease(NodeStatus status, int ageSeconds, boolean isBroken) {
        Lease aged = new Lease(NODE_1, ticker.read(), TestSettings.TIMING, ConcurrentHashMap.newKeySet());
        if (status == NodeStatus.SUSPECTED) {
            aged.suspectIf(_ -> true);
            aged.setSuspected(true);
            ticker.advance(Duration.ofSeconds(1));
            aged.renew(ticker.read());
        } else if (status == NodeStatus.FAILED) {
            aged.end(ticker.read());
        }
        if (isBroken) {
            aged.recordBrokenStream(aged.lastRenewal(), ticker.read(), false);
        }
        ticker.advance(Duration.ofSeconds(ageSeconds));
        return aged;
    }

    @Test
    void t1_aSuspectedNodeThatRenews_recovers_unlessItMissesHeartbeatsAgain() {
        assertThat(lease.suspectIf(_ -> true)).isTrue();
        ticker.advance(Duration.ofSeconds(30));
        lease.renew(ticker.read());
        ticker.advance(Duration.ofSeconds(25));
        assertThat(evaluate(NodeStatus.SUSPECTED)).contains(Kind.RECOVER);
        ticker.advance(Duration.ofNanos(1));
        assertThat(evaluate(NodeStatus.SUSPECTED)).isEmpty();
    }

    @Test
    void t1_aHeartbeatRacingWithTheAgeCheck_preventsOrClearsTheSuspicion() {
        assertNoHeartbeatIsLost(() -> ticker.advance(Duration.ofSeconds(26)));
    }

    @Test
    void t1_aHeartbeatRacingWithTheBrokenStreamCheck_preventsOrClearsTheSuspicion() {
        assertNoHeartbeatIsLost(() -> {
            lease.recordBrokenStream(lease.lastRenewal(), ticker.read(), false);
            ticker.advance(Duration.ofSeconds(3));
        });
    }

    /**
     * Asserts that a heartbeat is never lost when it races with the evaluation of a lease. The evaluation is repeated
     * with a heartbeat injected at the first clock read, then at the second, and so on. Each time, either the node must
     * not be suspected, or the lease must show that it was renewed after the node became suspected.
     */
    private void assertNoHeartbeatIsLost(Runnable causeSuspicion) {
        for (int clockRead = 1; ; clockRead++) {
            lease = new Lease(NODE_1, ticker.read(), TestSettings.TIMING, ConcurrentHashMap.newKeySet());
            causeSuspicion.run();
            readsUntilHeartbeat = clockRead;
            Optional<Kind> verdict = evaluate(NodeStatus.ACTIVE);
            if (readsUntilHeartbeat > 0) {
                assertThat(verdict).contains(Kind.SUSPECT);
                assertThat(clockRead).isGreaterThan(1);
                return;
            }
            assertThat(verdict.isEmpty() || lease.wasRenewedSinceSuspected())
                    .as("heartbeat at clock read %s, verdict %s", clockRead, verdict)
                    .isTrue();
        }
    }

    private long nanos() {
        long now = ticker.read();
        if (readsUntilHeartbeat > 0 && --readsUntilHeartbeat == 0) {
            lease.renew(now);
        }
        return now;
    }

    private Optional<Kind> evaluate(NodeStatus status) {
        Node node = new Node(
                NODE_1,
                new NodeDetails("10.0.0.1", 5000, List.of(), Map.of()),
                status,
                Instant.EPOCH,
                1,
                Instant.EPOCH,
                1,
                NodeRole.MEMBER,
                TestSettings.TIMING);
        return rules.evaluate(node, lease).map(LeaseVerdict::kind);
    }
}
