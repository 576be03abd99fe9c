package io.rollcall.server.access.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.access.auth.LastRefusal.Evidence;
import io.rollcall.server.access.auth.LastRefusal.Stage;
import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.Caller.NodeCaller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.ChangeLeaseTimings;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.SynchronousNamespace;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LastRefusalsTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NamespaceName BETA = new NamespaceName("beta");

    private final TestClock clock = new TestClock(Instant.EPOCH);
    private final LastRefusals refusals = new LastRefusals(clock);
    private final SynchronousNamespace registry = new SynchronousNamespace();

    @BeforeEach
    void serve() {
        refusals.begin(ALPHA, registry.state(), List.of());
        refusals.begin(BETA, registry.state(), List.of());
    }

    private void refuse(NamespaceName namespace, int node, Evidence evidence) {
        refusals.put(
                new NodeCaller(namespace, NodeId.of(node)),
                new LastRefusal(Stage.TOKEN, Refusal.TOKEN_INVALID, "", evidence, "", "", "", clock.instant()));
    }

    private List<Evidence> kept(NamespaceName namespace, int node) {
        return refusals.of(namespace, NodeId.of(node))
                .map(LastRefusal::evidence)
                .toList();
    }

    private void register(int node) {
        commit(() -> registry.register(node, 1));
    }

    private void commit(Runnable command) {
        int earlier = registry.history().size();
        command.run();
        refusals.committed(
                ALPHA,
                registry.state(),
                registry.history().stream()
                        .skip(earlier)
                        .map(change -> new LogEntry(change, 1))
                        .toList());
    }

    @Test
    void clockSkews_areBounded_andEndWithTheNextRenewalOrWithAge() {
        LastRefusal renewal =
                new LastRefusal(Stage.ENROLLMENT, Refusal.INTERNAL, "", Evidence.VERIFIED, "", "", "", clock.instant());
        for (int node = 0; node <= LastRefusals.SPARE_CAPACITY; node++) {
            refusals.putClockSkew(new NodeCaller(ALPHA, NodeId.of(node)), renewal);
        }
        refusals.passed(new NodeCaller(ALPHA, NodeId.of(1)), Stage.ENROLLMENT);
        refusals.put(new NodeCaller(ALPHA, NodeId.of(2)), renewal);
        register(3);
        refuse(ALPHA, 4, Evidence.VERIFIED);

        assertThat(refusals.nodesWithClockSkew(ALPHA))
                .map(NodeId::value)
                .doesNotContain(0, 1, 2)
                .contains(3, 4);
        assertThat(refusals.nodesWithClockSkew(BETA)).isEmpty();

        clock.advance(LastRefusals.MAX_AGE);
        assertThat(refusals.clockSkewOf(ALPHA, NodeId.of(3))).isEmpty();
        assertThat(refusals.nodesWithClockSkew(ALPHA)).isEmpty();
    }

    @Test
    void i1_aFloodOfClaims_evictsOnlyTheOldestClaimsOfItsNamespace() {
        register(9);
        refuse(ALPHA, 0, Evidence.VERIFIED);
        refuse(ALPHA, 0, Evidence.SIGNED);
        refuse(BETA, 0, Evidence.CLAIMED);

        for (int node = 0; node <= LastRefusals.SPARE_CAPACITY + 1; node++) {
            refuse(ALPHA, node, Evidence.CLAIMED);
        }

        assertThat(kept(ALPHA, 0)).containsExactly(Evidence.VERIFIED, Evidence.SIGNED);
        assertThat(kept(ALPHA, 1)).containsExactly(Evidence.CLAIMED);
        assertThat(kept(BETA, 0)).containsExactly(Evidence.CLAIMED);
        assertThat(kept(BETA, 1)).isEmpty();
    }

    @Test
    void aRefusal_endsWhenTheNodePassesItsStage_orRegistersAtAnyGateway() {
        refuse(ALPHA, 1, Evidence.VERIFIED);
        refuse(ALPHA, 2, Evidence.VERIFIED);
        refusals.passed(new NodeCaller(ALPHA, NodeId.of(1)), Stage.CERTIFICATE);
        register(2);
        assertThat(kept(ALPHA, 1)).hasSize(1);
        assertThat(kept(ALPHA, 2)).isEmpty();

        refusals.passed(new NodeCaller(ALPHA, NodeId.of(1)), Stage.TOKEN);
        assertThat(kept(ALPHA, 1)).isEmpty();
    }

    @Test
    void aRefusal_outlastsANewLeaseTiming_butNotANewRegistration() {
        register(1);
        refuse(ALPHA, 1, Evidence.VERIFIED);

        commit(() -> registry.decide(new ChangeLeaseTimings(
                Map.of(registry.state().live(NodeId.of(1)).orElseThrow().session(), new LeaseTiming(5_000, 90_000)))));
        assertThat(kept(ALPHA, 1)).hasSize(1);

        commit(() -> registry.register(1, 2));
        assertThat(kept(ALPHA, 1)).isEmpty();
    }

    @Test
    void aRefusal_expires() {
        refuse(ALPHA, 1, Evidence.VERIFIED);
        clock.advance(LastRefusals.MAX_AGE.minusSeconds(1));
        assertThat(kept(ALPHA, 1)).hasSize(1);
        clock.advance(Duration.ofSeconds(1));
        assertThat(kept(ALPHA, 1)).isEmpty();
    }

    @Test
    void i1_aNamespaceThatIsNoLongerServed_leavesNothingToItsSuccessor() {
        refuse(ALPHA, 1, Evidence.VERIFIED);
        refuse(BETA, 1, Evidence.VERIFIED);
        refusals.end(ALPHA);
        assertThat(kept(ALPHA, 1)).isEmpty();

        refuse(ALPHA, 1, Evidence.VERIFIED);
        refusals.begin(ALPHA, registry.state(), List.of());
        assertThat(kept(ALPHA, 1)).isEmpty();
        assertThat(kept(BETA, 1)).hasSize(1);
    }
}
