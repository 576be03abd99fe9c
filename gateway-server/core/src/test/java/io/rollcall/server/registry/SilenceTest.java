package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.LeaseVerdict.Kind;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SilenceTest {
    private static final Instant LAST_HEARTBEAT = SynchronousNamespace.NOW.minusSeconds(15);

    private final SynchronousNamespace nodes = new SynchronousNamespace();

    @Test
    void theLastHeartbeat_isKept_althoughARestartRenewsTheLeaseBeforeItExpires() {
        nodes.register(1, 11);

        assertThat(after(Kind.SUSPECT, LAST_HEARTBEAT)).isEqualTo(new Silence(LAST_HEARTBEAT, false));
        assertThat(after(Kind.EXPIRE, SynchronousNamespace.NOW.plusSeconds(9)))
                .isEqualTo(new Silence(LAST_HEARTBEAT, false));
    }

    @Test
    void aNodeThatRecovers_hasNoSilence() {
        nodes.register(1, 11);
        after(Kind.SUSPECT, LAST_HEARTBEAT);

        assertThat(after(Kind.RECOVER, SynchronousNamespace.NOW)).isNull();
    }

    @Test
    void aKilledNode_isToldFromOneWhoseLeaseHasExpired() {
        nodes.register(1, 11);
        after(Kind.SUSPECT, LAST_HEARTBEAT);
        Draft draft = new Draft(nodes.state());

        draft.kill(nodes.state().node(NodeId.of(1)).orElseThrow(), SynchronousNamespace.NOW);

        assertThat(draft.state().node(NodeId.of(1)).orElseThrow().silence())
                .isEqualTo(new Silence(LAST_HEARTBEAT, true));
    }

    private @Nullable Silence after(Kind kind, Instant renewal) {
        LeaseVerdict verdict = new LeaseVerdict(SynchronousNamespace.session(1, 11), kind, renewal);
        nodes.decide(new ApplyLeaseVerdicts(List.of(verdict), SynchronousNamespace.NOW));
        return nodes.state().node(NodeId.of(1)).orElseThrow().silence();
    }
}
