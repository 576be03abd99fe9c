package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.NamespaceRegistry.Pending;
import io.rollcall.server.registry.RegistryStore.Limits;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Tests how a command's changes are split when they do not fit into one commit. For example, resetting the bootstrap
 * state can end the sessions of thousands of legacy clients.
 */
class DecisionTest {
    private static final int NODES = 1_000;

    private final NamespaceRegistry alpha = new NamespaceRegistry(
            new NamespaceName("alpha"),
            NamespaceState.empty(Instant.EPOCH),
            _ -> {},
            ReadBarrier.Timeout.THREE_SECONDS);

    private Decision reset() {
        NamespaceState state = alpha.state();
        for (int node = 1; node <= NODES; node++) {
            Draft draft = new Draft(state);
            // The leader keeps its session, so that the reset must clear it.
            Registrations.command(node, node == 1 ? 11 : 0, new NodeDetails("10.0.0.1", 5000, List.of(), Map.of()))
                    .decide(draft);
            state = draft.state();
        }
        return Decision.of(
                alpha,
                new Pending<>(
                        CallIdentity.GATEWAY,
                        new ResetBootstrap(true, 0, "a test", Instant.EPOCH),
                        new CompletableFuture<>()),
                state,
                Instant.EPOCH);
    }

    @Test
    void b4_theParts_fitTheLimits_areConsecutive_andLeadToTheSameState() {
        Decision whole = reset();
        Limits limits = new Limits(100, Long.MAX_VALUE);
        List<Decision> parts = whole.splitToFit(limits);
        assertThat(parts).hasSizeGreaterThan(NODES / limits.rows());
        List<LogEntry> entries = new ArrayList<>();
        NamespaceState state = whole.before();
        for (Decision part : parts) {
            assertThat(part.rows()).isLessThan(limits.rows());
            assertThat(part.before()).isEqualTo(state);
            assertThat(part.outcome().orElseThrow().entries()).isEqualTo(part.entries());
            state = part.after();
            entries.addAll(part.entries());
        }
        assertThat(entries).isEqualTo(whole.entries());
        assertThat(state).isEqualTo(whole.after());
    }

    /**
     * Verifies that when the bootstrap state is reset, the new epoch and the removal of the leader are committed
     * together, so that no reader sees the new epoch with the old leader.
     */
    @Test
    void b4_entriesThatChangeNoNode_stayInOnePart() {
        for (int rows = 3; rows < 12; rows++) {
            List<Decision> parts = reset().splitToFit(new Limits(rows, Long.MAX_VALUE));
            List<LogEntry> last = parts.getLast().entries();
            assertThat(last.stream().filter(entry -> entry.rows() == 0))
                    .as("the epoch change and the leader change")
                    .hasSize(2);
            assertThat(last.getFirst().rows()).isPositive();
        }
    }

    /** A crash between two parts must not leave an unconfirmed epoch without a holder, for which nodes wait forever. */
    @Test
    void b3_b7_aJoiningHoldersSession_neverEndsInAnEarlierPartThanItsEpoch() {
        SynchronousNamespace waiting = new SynchronousNamespace();
        Node holder = waiting.register(1, 11, 0, NodeRole.JOINING).node();
        for (int legacyNode = 2; legacyNode < 10; legacyNode++) {
            waiting.register(legacyNode, 0);
        }
        List<Command<?>> commands = List.of(
                Registrations.removal(1, 11),
                Registrations.command(1, 12),
                new ApplyLeaseVerdicts(
                        List.of(new LeaseVerdict(holder.session(), LeaseVerdict.Kind.EXPIRE)), Instant.EPOCH),
                new RegisterNode(
                        NodeId.of(20),
                        holder.details(),
                        new RegisterNode.Intent(20, 5, NodeRole.MEMBER, false, false),
                        Registrations.SETTINGS,
                        Instant.EPOCH));
        for (Command<?> command : commands) {
            Decision whole = Decision.of(
                    alpha,
                    new Pending<>(CallIdentity.GATEWAY, command, new CompletableFuture<>()),
                    waiting.state(),
                    Instant.EPOCH);
            assertThat(whole.splitToFit(new Limits(100, 1)))
                    .hasSizeGreaterThan(8)
                    .map(Decision::after)
                    .as(command.toString())
                    .allMatch(state -> state.live(holder.session()).isPresent()
                            || state.bootstrap().epoch() > 1);
        }
    }

    @Test
    void theCaller_getsItsReplyAfterTheLastPart() {
        List<Decision> parts = reset().splitToFit(new Limits(100, Long.MAX_VALUE));
        CompletableFuture<?> reply = parts.getFirst().command().reply();
        parts.subList(0, parts.size() - 1).forEach(part -> part.responder().run());
        assertThat(reply).isNotDone();
        parts.getLast().responder().run();
        assertThat(reply).isCompleted();
    }

    @Test
    void anOversizedEntry_getsItsOwnPart() {
        Decision whole = reset();
        assertThat(whole.splitToFit(new Limits(100, 1))).hasSize((int)
                whole.entries().stream().filter(entry -> entry.rows() > 0).count());
    }
}
