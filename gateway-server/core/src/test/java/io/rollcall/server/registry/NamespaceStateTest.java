package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.registry.LeaseVerdict.Kind;
import org.junit.jupiter.api.Test;

/** Tests that a namespace state rebuilt from its stored values equals the original state. */
class NamespaceStateTest {
    @Test
    void aRestoredState_recomputesTheSameCounts() {
        SynchronousNamespace alpha = new SynchronousNamespace();
        for (int node = 1; node <= 6; node++) {
            alpha.register(node, node);
        }
        alpha.applyVerdict(Kind.SUSPECT, 2);
        alpha.expire(3);
        alpha.expire(4);
        alpha.expire(5);
        NamespaceState state = alpha.state();
        NamespaceState restored = NamespaceState.of(
                state.revision(),
                state.bootstrap(),
                state.leader(),
                state.nodes(),
                state.endedSessions(),
                state.branches());
        assertThat(restored).isEqualTo(state);
        assertThat(restored.suspected()).isEqualTo(1);
        assertThat(restored.failed()).isEqualTo(3);
        assertThat(restored.detailBytes()).isEqualTo(6 * "10.0.0.1raft".length());
    }
}
