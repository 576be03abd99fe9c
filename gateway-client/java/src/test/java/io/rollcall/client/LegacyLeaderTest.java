package io.rollcall.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.client.internal.session.LegacySession;
import io.rollcall.client.legacy.DiscoverySession;
import io.rollcall.client.legacy.GatewayDiscovery;
import io.rollcall.client.testing.FakeGateway;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when the session of a {@link GatewayDiscovery} node repeats its report that it is the leader. */
class LegacyLeaderTest {
    private static final NodeDescription NODE = NodeDescription.of("10.0.0.7", 5000);
    private static final OptionalLong NO_TERM = OptionalLong.empty();

    private final FakeGateway gateway = FakeGateway.start();
    private final GatewayClient client = gateway.client(7);
    private final GatewayClient other = gateway.client(8);
    private final ManualScheduler heartbeats = new ManualScheduler();
    private final ManualScheduler reports = new ManualScheduler();
    private final DiscoverySession session = join(client, heartbeats, reports);

    private static DiscoverySession join(GatewayClient client, ManualScheduler heartbeats, ManualScheduler reports) {
        return client.register(
                NODE,
                new SessionListener() {},
                Eventually.TIMEOUT,
                heartbeats,
                new Random(),
                (calls, loop) -> new LegacySession(calls, loop, reports));
    }

    private DiscoverySession joinRival() {
        return join(other, new ManualScheduler(), new ManualScheduler());
    }

    @AfterEach
    void close() {
        client.close();
        other.close();
        gateway.close();
    }

    private void run() {
        for (int step = 0; step < 3; step++) {
            heartbeats.runNext();
            if (!reports.isIdle()) {
                reports.runNext();
            }
        }
    }

    @Test
    void b3_theGrant_isConfirmedBeforeTheJoinReturns_andAnIdleLeaderMakesNoMoreCalls() {
        assertThat(gateway.leaderReportCount()).isEqualTo(1);
        run();

        heartbeats.runNext();

        assertThat(reports.isIdle()).isTrue();
        assertThat(gateway.leaderReportCount()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 4})
    void theLeader_returnsAfterEachExpiry_evenIfAnAttemptFails(long term) {
        if (term > 0) {
            session.reportLeader(7, OptionalLong.of(term));
        }
        for (int expiry = 0; expiry < 2; expiry++) {
            gateway.expire(7);
            heartbeats.runNext();
            heartbeats.runNext();
            gateway.fail();
            reports.runNext();
            gateway.recover();
            assertThat(other.stats().leaderId()).isEmpty();

            run();

            assertThat(other.stats().leaderId()).hasValue(7);
            assertThat(other.stats().term()).isEqualTo(term);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"heartbeat", "leader", "stats", "watch", "registration", "failed report"})
    void aNodeThatHasSeenAnotherLeader_neverRepeatsItsReport(String source) throws Exception {
        joinRival().reportLeader(8, NO_TERM);
        switch (source) {
            case "heartbeat" -> run();
            case "leader" -> client.leader();
            case "stats" -> client.stats();
            case "watch" -> client.watch().awaitView(_ -> true, Eventually.TIMEOUT);
            case "registration" -> {
                gateway.expire(7);
                heartbeats.runNext();
            }
            default -> {
                gateway.fail();
                assertThatThrownBy(() -> session.reportLeader(8, NO_TERM)).isInstanceOf(GatewayException.class);
                gateway.recover();
            }
        }

        assertNoReportAfterBothExpire();
    }

    @ParameterizedTest
    @ValueSource(strings = {"term", "epoch", "registry"})
    void aReport_isNotRepeatedInAnother(String scope) {
        switch (scope) {
            case "epoch" -> gateway.reset();
            case "registry" -> gateway.loseState();
            default -> gateway.expire(7);
        }
        joinRival().reportLeader(8, scope.equals("term") ? OptionalLong.of(2) : NO_TERM);

        assertNoReportAfterBothExpire();
    }

    @ParameterizedTest
    @CsvSource({"0, true, 7", "0, false, 8", "2, false, 7"})
    void aNodeThatIsElectedDuringAnOutage_reportsLater_unlessTheRecordedLeaderMayBeNewer(
            long term, boolean hasRivalExpired, int leader) {
        joinRival();
        session.reportLeader(8, NO_TERM);
        gateway.fail();
        assertThatThrownBy(() -> session.reportLeader(7, term == 0 ? NO_TERM : OptionalLong.of(term)))
                .isInstanceOf(GatewayException.class);
        if (hasRivalExpired) {
            gateway.expire(8);
        }
        gateway.recover();

        run();

        assertThat(other.stats().leaderId()).hasValue(leader);
    }

    @Test
    void r2_aReport_isNotRepeatedWhileTheStateIsStale() {
        gateway.stateAge(Duration.ofMinutes(1));
        assertNoReportAfterBothExpire();

        gateway.stateAge(Duration.ZERO);
        run();
        assertThat(other.stats().leaderId()).hasValue(7);
    }

    private void assertNoReportAfterBothExpire() {
        IntStream.of(7, 8).filter(gateway::isRegistered).forEach(gateway::expire);
        int sent = gateway.leaderReportCount();

        run();

        assertThat(gateway.isRegistered(7)).isTrue();
        assertThat(gateway.leaderReportCount()).isEqualTo(sent);
    }
}
