package io.rollcall.server.admin.viewer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.peer.ActionOutcome;
import io.rollcall.peer.AdministratorAction;
import io.rollcall.peer.NodeRemoval;
import io.rollcall.server.admin.TestBackend;
import io.rollcall.server.admin.backend.RegistryActions;
import io.rollcall.server.admin.namespace.NamespaceFacade;
import io.rollcall.server.admin.node.IdentityFacade;
import io.rollcall.server.admin.node.NodeFacade;
import io.rollcall.server.base.error.NoOwnerRetry;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.cluster.forward.Forwarding;
import io.rollcall.server.registry.AuditSink;
import io.rollcall.server.registry.CommandOutcome;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.testing.FakeFreshness;
import io.rollcall.server.testing.FakeRegistryStore;
import io.rollcall.server.testing.ForwardingStore;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests administrator actions against a real registry in which nodes 1 and 2 are live. */
class RegistryActionsTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final Actor ANA = new Actor("ana", "10.4.7.2", List.of());

    private final List<CallIdentity> auditedIdentities = new ArrayList<>();
    private final FakeRegistryStore store = new FakeRegistryStore();
    private final FakeFreshness freshness = new FakeFreshness();
    private final List<Caller> revoked = new CopyOnWriteArrayList<>();
    private Registry registry;
    private RegistryActions actions;
    private AdminFacade facade;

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
                new ForwardingStore(store) {
                    @Override
                    public Freshness freshness() {
                        return freshness;
                    }
                },
                new IdentityCapturingSink(),
                List.of(ALPHA),
                List.of(),
                Clock.systemUTC(),
                System::nanoTime);
        Registrations.register(registry.of(ALPHA), 1, 11);
        Registrations.register(registry.of(ALPHA), 2, 22);
        actions =
                new RegistryActions(registry, Forwarding.NONE, NoOwnerRetry.NONE, revoked::contains, Clock.systemUTC());
        facade = AdminFacade.Factory.of(TestBackend.of(actions)).forRoles(RoleBindings.everywhere(Role.OPERATOR));
    }

    @AfterEach
    void close() {
        registry.close();
    }

    @Test
    void aRemovedNode_isGoneWhenTheCallReturns_andTheChangeNamesTheAdministrator() throws Exception {
        new NodeFacade(facade).evictNode(ANA, "alpha", 1);
        assertThat(state().node(NodeId.of(1))).isEmpty();
        assertThat(auditedIdentities).last().satisfies(identity -> {
            assertThat(identity.id()).isEqualTo("console/ana");
            assertThat(identity.address()).isEqualTo("10.4.7.2");
        });
        assertThatThrownBy(() -> new NodeFacade(facade).evictNode(ANA, "alpha", 1))
                .isInstanceOf(ChangeRefusedException.class)
                .hasMessage("Node 1 no longer exists.");
    }

    @Test
    void aReset_needsForceWhileNodesAreRunning_andWorksOncePerEpoch() throws Exception {
        assertThatThrownBy(() -> new NamespaceFacade(facade).resetBootstrap(ANA, "alpha", 1, false, "moved"))
                .isInstanceOf(ChangeRefusedException.class)
                .hasMessageContaining("2 nodes are still running");
        new NamespaceFacade(facade).resetBootstrap(ANA, "alpha", 1, true, "moved");
        assertThat(state().bootstrap().epoch()).isEqualTo(2);
        assertThatThrownBy(() -> new NamespaceFacade(facade).resetBootstrap(ANA, "alpha", 1, true, "moved"))
                .isInstanceOf(ChangeRefusedException.class)
                .hasMessageContaining("epoch: 1 (expected: 2");
    }

    @Test
    void anUnknownNamespace_isRefusedWithoutAnInternalError() {
        assertThatThrownBy(() -> new NodeFacade(facade).evictNode(ANA, "no such name", 1))
                .isInstanceOf(ChangeRefusedException.class)
                .hasMessageContaining("the namespace is no longer served");
    }

    @Test
    void e4_aRevocation_removesARegistrationInProgress_andRefusesAQueuedOne() throws Exception {
        registry.refuseCallers(identity -> revoked.contains(identity.caller()));
        CallIdentity node = CallIdentity.forwarded("spiffe://rollcall.dev/ns/alpha/node/3", "", "", "");
        store.holdNextCommit();
        var committing = registry.of(ALPHA).submit(node, Registrations.command(3, 33));
        store.awaitHeldCommit();

        revoked.add(node.caller());
        CompletableFuture<ActionOutcome> removal = forwardRevocation(3);
        var late = registry.of(ALPHA).submit(node, Registrations.command(3, 34));
        store.releaseHeldCommit();

        assertThat(committing.get()).hasFieldOrPropertyWithValue("isNew", true);
        assertThat(removal.get().getRefusal()).isEmpty();
        assertThatThrownBy(late::get).hasMessageContaining("certificate is no longer accepted");
        assertThat(state().node(NodeId.of(3))).isEmpty();
        assertThat(state().endedSessions().byNode().get(NodeId.of(3)).getFirst().expiredMember())
                .as("B4: the node may still be running")
                .isNotNull();
    }

    @Test
    void e4_aForwardedRemoval_waitsUntilTheOwnerHasTheRevocation() throws Exception {
        freshness.caughtUp = CompletableFuture.completedFuture(false);
        assertThat(forwardRevocation(1).get().getRefusal()).contains("lags behind etcd");

        freshness.caughtUp = new CompletableFuture<>();
        CompletableFuture<ActionOutcome> removal = forwardRevocation(1);
        revoked.add(new Caller.NodeCaller(ALPHA, NodeId.of(1)));
        freshness.caughtUp.complete(true);

        assertThat(removal.get().getRefusal()).isEmpty();
        assertThat(state().node(NodeId.of(1))).isEmpty();
    }

    @Test
    void aForgottenNodeThatHasEnrolledAgain_isNotRemoved() throws Exception {
        new IdentityFacade(facade).removeRevokedNode(ANA, "alpha", 1);

        assertThat(state().node(NodeId.of(1))).isPresent();
    }

    private CompletableFuture<ActionOutcome> forwardRevocation(int node) {
        return actions.forwarded((_, _) -> true)
                .act(AdministratorAction.newBuilder()
                        .setNamespace("alpha")
                        .setRemoveRevokedNode(NodeRemoval.newBuilder().setNodeId(node))
                        .build());
    }

    private NamespaceState state() {
        return registry.of(ALPHA).state();
    }
}
