package io.rollcall.server.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.adminui.ConsoleActions.ActionRefusedException;
import io.rollcall.adminui.ConsoleActions.Actor;
import io.rollcall.server.auth.identity.CallIdentity;
import io.rollcall.server.cluster.forward.Forwarding;
import io.rollcall.server.error.NoOwnerRetry;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.AuditSink;
import io.rollcall.server.registry.CommandOutcome;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.testing.FakeRegistryStore;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests administrator actions against a real registry in which nodes 1 and 2 are live. */
class RegistryActionsTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final Actor ANA = new Actor("ana", "10.4.7.2", List.of());

    private final List<CallIdentity> auditedIdentities = new ArrayList<>();
    private Registry registry;
    private RegistryActions actions;

    /** An audit sink that captures the identity behind each change. */
    private final class IdentityCapturingSink implements AuditSink {
        @Override
        public void recordIntent(List<CommandOutcome> outcomes) {
            outcomes.forEach(outcome -> auditedIdentities.add(outcome.identity()));
        }

        @Override
        public void retract() {}

        @Override
        public void recordRefusal(CommandOutcome outcome) {}

        @Override
        public void probe() {}
    }

    @BeforeEach
    void registerTwoNodes() throws Exception {
        registry = Registry.open(
                new FakeRegistryStore(),
                new IdentityCapturingSink(),
                List.of(ALPHA),
                List.of(),
                Clock.systemUTC(),
                System::nanoTime);
        Registrations.register(registry.of(ALPHA), 1, 11);
        Registrations.register(registry.of(ALPHA), 2, 22);
        actions =
                new RegistryActions(registry, Forwarding.NONE, NoOwnerRetry.NONE, gateway -> false, Clock.systemUTC());
    }

    @AfterEach
    void close() {
        registry.close();
    }

    @Test
    void aRemovedNode_isGoneWhenTheCallReturns_andTheChangeNamesTheAdministrator() throws Exception {
        actions.removeNode(ANA, "alpha", 1);
        assertThat(state().node(NodeId.of(1))).isEmpty();
        assertThat(auditedIdentities).last().satisfies(identity -> {
            assertThat(identity.id()).isEqualTo("console/ana");
            assertThat(identity.address()).isEqualTo("10.4.7.2");
        });
        assertThatThrownBy(() -> actions.removeNode(ANA, "alpha", 1))
                .isInstanceOf(ActionRefusedException.class)
                .hasMessage("Node 1 no longer exists.");
    }

    @Test
    void aReset_needsForceWhileNodesAreRunning_andWorksOncePerEpoch() throws Exception {
        assertThatThrownBy(() -> actions.resetBootstrap(ANA, "alpha", 1, false, "moved"))
                .isInstanceOf(ActionRefusedException.class)
                .hasMessageContaining("2 nodes are still running");
        actions.resetBootstrap(ANA, "alpha", 1, true, "moved");
        assertThat(state().bootstrap().epoch()).isEqualTo(2);
        assertThatThrownBy(() -> actions.resetBootstrap(ANA, "alpha", 1, true, "moved"))
                .isInstanceOf(ActionRefusedException.class)
                .hasMessageContaining("epoch: 1 (expected: 2");
    }

    @Test
    void anUnknownNamespace_isRefusedWithoutAnInternalError() {
        assertThatThrownBy(() -> actions.removeNode(ANA, "no such name", 1)).isInstanceOf(ActionRefusedException.class);
    }

    private NamespaceState state() {
        return registry.of(ALPHA).state();
    }
}
