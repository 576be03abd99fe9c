package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests a namespace's command queue. No writer thread runs, so commands stay queued as they would while the disk is
 * slow.
 */
class NamespaceRegistryTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final int NODE_BYTES = 16_000;
    /** A number of commands that is large enough to overflow the queue. */
    private static final int MAX_SUBMISSIONS = 3_000;

    private static final CallIdentity CALLER =
            new CallIdentity(new Caller.OperatorCaller(ALPHA, "admin"), "", "", "", "");

    private final List<NamespaceRegistry> woken = new ArrayList<>();
    private final NamespaceRegistry alpha = new NamespaceRegistry(
            ALPHA, NamespaceState.empty(Instant.EPOCH), woken::add, ReadBarrier.Timeout.THREE_SECONDS);

    @BeforeEach
    void becomeOwner() {
        alpha.setOwnership(Ownership.PERMANENT);
    }

    @Test
    void aRateLimitedCommand_countsAsMuchMemoryAsTheCommandThatItWraps() {
        var refusal = Optional.of(Refusal.RATE_EXCEEDED.because("too many writes"));
        assertThat(RateLimitedCommand.wrapIfLimited(refusal, new SizedCommand(16_384), _ -> true)
                        .estimatedBytes())
                .isEqualTo(16_384);
    }

    private record SizedCommand(int estimatedBytes) implements Command<String> {
        @Override
        public ChangeCause cause() {
            return ChangeCause.UNKNOWN;
        }

        @Override
        public Map<String, Object> parameters() {
            return Map.of();
        }

        @Override
        public String decide(Draft draft) {
            return "decided";
        }
    }

    private CompletableFuture<?> submit(CallIdentity identity) {
        NodeDetails details = new NodeDetails("10.0.0.1", 5000, List.of(), Map.of("note", "x".repeat(NODE_BYTES)));
        return alpha.submit(identity, Registrations.command(1, 1, details));
    }

    @Test
    void b1_aRetryOfACommittedCommand_bypassesTheWriter_unlessItChangesSomething() {
        RegisterNode registration = registration(5000, 11, Registrations.UNBOUNDED);
        Draft draft = new Draft(alpha.state());
        registration.decide(draft);
        alpha.publish(draft.state());

        assertThat(alpha.submit(CALLER, registration))
                .isCompletedWithValueMatching(
                        retry -> !retry.isNew() && retry.isBootstrapNode() && retry.state() == draft.state());
        assertThat(woken).isEmpty();

        alpha.submit(CALLER, registration(5000, 12, Registrations.UNBOUNDED));
        assertThat(alpha.submit(CALLER, registration))
                .as("a retry waits while another command is queued")
                .isNotDone();
        alpha.dequeue(Integer.MAX_VALUE);
        assertThat(alpha.submit(CALLER, registration))
                .as("a retry waits while another command is in progress")
                .isNotDone();
        alpha.dequeue(Integer.MAX_VALUE);
        alpha.finishTurn();
        assertThat(alpha.submit(CALLER, registration)).isDone();
        woken.clear();

        assertThat(alpha.submit(CALLER, registration(5001, 11, Registrations.UNBOUNDED)))
                .as("a registration with a different port is queued")
                .isNotDone();
        assertThat(alpha.submit(CALLER, registration(5000, 12, Registrations.UNBOUNDED)))
                .as("a registration with a different incarnation is queued")
                .isNotDone();
        NodeQuotas noMetadata = new NodeQuotas(Integer.MAX_VALUE, Integer.MAX_VALUE, 0);
        assertThat(alpha.submit(CALLER, registration(50000, 11, noMetadata)))
                .as("a registration that exceeds the metadata quota is queued")
                .isNotDone();
        assertThat(woken).containsExactly(alpha);
    }

    private static RegisterNode registration(int port, long incarnation, NodeQuotas quotas) {
        NodeDetails details = new NodeDetails("10.0.0.1", port, List.of(), Map.of("port", "" + port));
        return new RegisterNode(
                NodeId.of(1),
                details,
                new RegisterNode.Intent(incarnation, 0, NodeRole.MEMBER, false, false),
                new RegisterNode.Settings(quotas, BootstrapPolicy.ONCE, TestSettings.TIMING),
                Instant.EPOCH);
    }

    @Test
    void theQueue_isBoundedBySize_andDequeuingFreesCapacity() {
        int accepted = 0;
        CompletableFuture<?> last = submit(CALLER);
        for (; !last.isDone() && accepted < MAX_SUBMISSIONS; last = submit(CALLER)) {
            accepted++;
        }
        assertThat((long) accepted * NODE_BYTES)
                .isBetween(NamespaceRegistry.MAX_QUEUED_BYTES / 2, NamespaceRegistry.MAX_QUEUED_BYTES);
        assertThatThrownBy(last::join)
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(RefusedException.class)
                .cause()
                .satisfies(cause ->
                        assertThat(((RefusedException) cause).refusal()).isEqualTo(Refusal.RATE_EXCEEDED));
        assertThat(submit(CallIdentity.GATEWAY))
                .as("internal commands are still queued, so that leases can expire")
                .isNotDone();
        assertThat(alpha.dequeue(Integer.MAX_VALUE)).hasSize(accepted + 1);
        assertThat(submit(CALLER)).isNotDone();
    }

    @Test
    void theQueue_canBeFilledExactly_andRefusedCommandsDoNotCount() {
        int overhead = new NamespaceRegistry.Pending<>(CALLER, new SizedCommand(0), new CompletableFuture<>())
                .estimatedBytes();
        SizedCommand fillsQueue = new SizedCommand((int) NamespaceRegistry.MAX_QUEUED_BYTES - overhead);
        for (int round = 1; round <= 3; round++) {
            assertThat(alpha.submit(CALLER, fillsQueue)).isNotDone();
            assertThat(alpha.submit(CALLER, new SizedCommand(1)))
                    .failsWithin(Duration.ZERO)
                    .withThrowableThat()
                    .withMessageContaining("too many changes are queued");
            assertThat(alpha.dequeue(Integer.MAX_VALUE)).hasSize(1);
        }
    }

    @Test
    void commandsLeftAfterATurn_scheduleAnotherTurn() {
        for (int i = 0; i < 3; i++) {
            assertThat(submit(CALLER)).isNotDone();
        }
        assertThat(woken).containsExactly(alpha);
        assertThat(alpha.dequeue(2)).hasSize(2);
        assertThat(woken).containsExactly(alpha, alpha);
        assertThat(alpha.dequeue(2)).hasSize(1);
        assertThat(woken).containsExactly(alpha, alpha);
    }
}
