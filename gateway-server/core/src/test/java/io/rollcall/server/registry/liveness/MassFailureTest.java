package io.rollcall.server.registry.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.ApplyLeaseVerdicts;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.memory.InMemoryStore;
import io.rollcall.server.testing.DiscardingAuditSink;
import io.rollcall.server.testing.TestTicker;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that nodes expire at a limited rate during a mass failure, in which many nodes of a namespace stop sending
 * heartbeats at the same time (T5). The limit does not apply when only a few nodes fail, and it does not affect other
 * namespaces.
 */
class MassFailureTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NamespaceName BETA = new NamespaceName("beta");
    private static final Settings SETTINGS = TestSettings.DEFAULTS
            .with(Setting.HEARTBEAT_INTERVAL, Duration.ofSeconds(10))
            .with(Setting.NODE_TIMEOUT, Duration.ofSeconds(60))
            .with(Setting.FAILED_RETENTION, Duration.ofHours(1));

    private final TestTicker ticker = new TestTicker();
    private final Leases leases = new Leases(ticker);
    private Registry registry;
    private LeaseSweeper sweeper;

    @BeforeEach
    void setUp() throws Exception {
        registry = Registry.open(
                new InMemoryStore(new SecureRandom()),
                new DiscardingAuditSink(),
                List.of(ALPHA, BETA),
                List.of(leases),
                Clock.systemUTC(),
                System::nanoTime);
        sweeper = new LeaseSweeper(registry, leases, SETTINGS.leases(_ -> Optional.empty()), ticker, Clock.systemUTC());
        for (int node = 1; node <= 40; node++) {
            Registrations.register(registry.of(ALPHA), node, node);
        }
        for (int node = 1; node <= 4; node++) {
            Registrations.register(registry.of(BETA), node, node);
        }
    }

    @AfterEach
    void close() {
        sweeper.close();
        registry.close();
    }

    @Test
    void t5_twelveOfFortyNodes_areSuspected_andExpireOnePerSweep_untilBelowTheThreshold() {
        runSeconds(60, 13);
        assertThat(failed()).isZero();
        runSeconds(1, 13);
        assertThat(failed()).isEqualTo(1);
        assertThat(alpha().suspected()).isEqualTo(11);
        for (int expired = 2; expired <= 6; expired++) {
            runSeconds(1, 13);
            assertThat(failed()).isEqualTo(expired);
        }
        runSeconds(1, 13);
        assertThat(failed())
                .as("the remaining 6 of 34 nodes are below 20% and expire together")
                .isEqualTo(12);
    }

    @Test
    void t5_aNodeThatRenewsDuringAMassFailure_becomesActive() {
        runSeconds(61, 13);
        int recovering = IntStream.rangeClosed(1, 12)
                .filter(node -> status(node).equals("suspected"))
                .findFirst()
                .orElseThrow();
        assertThat(TestLease.renew(leases, ALPHA, NodeId.of(recovering), recovering)
                        .join())
                .isTrue();
        runSeconds(1, 13);
        assertThat(status(recovering)).isEqualTo("active");
        runSeconds(20, 13);
        assertThat(failed()).isEqualTo(11);
        assertThat(status(recovering)).isEqualTo("active");
    }

    @Test
    void t5_otherNamespaces_areUnaffected() {
        runSeconds(60, 13);
        assertThat(registry.of(BETA).state().failed()).isZero();
        runSeconds(1, 13);
        assertThat(failed()).isEqualTo(1);
        assertThat(registry.of(BETA).state().failed()).isEqualTo(4);
    }

    @Test
    void t5_nodesBelowTheThreshold_expireNormally() {
        runSeconds(61, 8);
        assertThat(failed())
                .as("7 of 40 nodes are below 20% and expire together")
                .isEqualTo(7);
    }

    /**
     * Nodes send their heartbeats at different times, so nodes that are disconnected together reach their timeouts one
     * after another.
     */
    @Test
    void t5_aMassFailure_isDetected_despiteStaggeredHeartbeats() {
        for (int node = 1; node <= 10; node++) {
            runSeconds(1, 13);
            assertThat(TestLease.renew(leases, ALPHA, NodeId.of(node), node).join())
                    .isTrue();
        }
        runSeconds(51, 13);
        assertThat(failed()).as("only one of the two overdue nodes expires").isEqualTo(1);
        assertThat(status(10)).isEqualTo("suspected");
    }

    @Test
    void t5_whenAllNodesFail_expiryIsStillRateLimited() {
        runSeconds(61, 41);
        assertThat(failed()).isEqualTo(1);
        runSeconds(10, 41);
        assertThat(failed()).isEqualTo(11);
    }

    /**
     * With a long heartbeat interval, nodes reach the timeout before they have missed enough heartbeats to be
     * suspected. Verifies that such nodes are marked as suspected when a mass failure postpones their expiry.
     */
    @Test
    void t5_nodesWhoseExpiryIsPostponed_areSuspected() {
        sweeper.close();
        sweeper = new LeaseSweeper(
                registry,
                leases,
                SETTINGS.with(Setting.HEARTBEAT_INTERVAL, Duration.ofSeconds(30))
                        .leases(_ -> Optional.empty()),
                ticker,
                Clock.systemUTC());
        runSeconds(60, 13);
        assertThat(alpha().suspected()).isZero();
        runSeconds(1, 13);
        assertThat(failed()).isEqualTo(1);
        assertThat(alpha().suspected()).isEqualTo(11);
    }

    @Test
    void t5_theNodeWithTheOldestHeartbeat_expiresFirst() {
        for (int node = 12; node >= 1; node--) {
            ticker.advance(Duration.ofMillis(1));
            assertThat(TestLease.renew(leases, ALPHA, NodeId.of(node), node).join())
                    .isTrue();
        }
        runSeconds(59, 13);
        for (int node = 12; node >= 10; node--) {
            runSeconds(1, 13);
            assertThat(status(node)).isEqualTo("failed");
            assertThat(failed()).isEqualTo(13 - node);
        }
    }

    @Test
    void theThreshold_isAtLeastFiveNodes_andTwentyPercent() {
        assertThat(MassFailure.meetsThreshold(4, 4)).isFalse();
        assertThat(MassFailure.meetsThreshold(5, 25)).isTrue();
        assertThat(MassFailure.meetsThreshold(5, 26)).isFalse();
    }

    @Test
    void theExpiryLimit_isRoundedDown_butAtLeastOne() {
        assertThat(MassFailure.expiryLimit(0)).isEqualTo(1);
        assertThat(MassFailure.expiryLimit(299)).isEqualTo(2);
    }

    /**
     * Advances the clock one second at a time, and checks all leases after each step. Before each check, renews the
     * leases of nodes {@code firstHealthyNode} through 40 in the namespace alpha.
     */
    private void runSeconds(int count, int firstHealthyNode) {
        for (int i = 0; i < count; i++) {
            ticker.advance(Duration.ofSeconds(1));
            for (int node = firstHealthyNode; node <= 40; node++) {
                assertThat(TestLease.renew(leases, ALPHA, NodeId.of(node), node).join())
                        .isTrue();
            }
            sweeper.sweep();
            for (NamespaceName name : List.of(ALPHA, BETA)) {
                registry.of(name)
                        .submit(new ApplyLeaseVerdicts(
                                List.of(), Clock.systemUTC().instant()))
                        .join();
            }
        }
    }

    private NamespaceState alpha() {
        return registry.of(ALPHA).state();
    }

    private int failed() {
        return alpha().failed();
    }

    private String status(int node) {
        return alpha().node(NodeId.of(node)).orElseThrow().status().wireName();
    }
}
