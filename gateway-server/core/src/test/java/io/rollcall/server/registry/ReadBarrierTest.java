package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.rollcall.server.api.registry.ReadService;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.leader.LeaderRegister;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Tests the reads of a standby whose copy of the namespace is at revision 0. */
class ReadBarrierTest {
    private final List<CompletableFuture<?>> waits = new ArrayList<>();
    private final NamespaceRegistry alpha =
            new NamespaceRegistry(new NamespaceName("alpha"), NamespaceState.empty(Instant.EPOCH), _ -> {}, waits::add);
    private final ReadBarrier barrier = alpha.barrier();

    @Test
    void r1_aWriteThatArrivesInTime_delaysOnlyItsOwnReply() {
        CompletableFuture<Boolean> answer = barrier.beforeAnswering(2);
        assertThat(barrier.read(0)).isCompleted();
        apply(1);
        assertThat(answer).isNotDone();
        apply(2);
        assertThat(answer).isCompletedWithValue(true);
    }

    @Test
    void r1_afterAWriteWasAnsweredEarly_readsWaitForIt_orAreRefused() throws IOException {
        CompletableFuture<Boolean> answer = barrier.beforeAnswering(2);
        timeOut();
        assertThat(answer).isCompletedWithValue(false);

        CompletableFuture<NamespaceState> refused = barrier.read(0);
        barrier.verifyPositions(() -> {
            throw new AssertionError("the owner's revision needs no verification");
        });
        timeOut();
        assertThatThrownBy(refused::join)
                .cause()
                .isInstanceOfSatisfying(
                        RefusedException.class, e -> assertThat(e.refusal()).isEqualTo(Refusal.GATEWAY_BEHIND));
        assertThatThrownBy(barrier::readNow)
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("revision 2 has not reached this gateway");

        CompletableFuture<NamespaceState> read = barrier.read(0);
        apply(2);
        assertRevision(read, 2);
        assertThat(barrier.readNow().revision()).isEqualTo(2);
    }

    @Test
    void r1_aRevisionCountsAsReached_onlyAfterWatchesHaveReceivedIt() {
        alpha.setOwnership(Ownership.PERMANENT);
        publish(1);
        CompletableFuture<NamespaceState> read = barrier.read(1);
        assertThat(read).isNotDone();
        barrier.applied(1);
        assertRevision(read, 1);
    }

    @Test
    void r1_aPositionThatTheStoreHas_isAwaited_andALostOneWaitsOnlyForTheStoresRevision() throws IOException {
        CompletableFuture<NamespaceState> stored = barrier.read(2);
        CompletableFuture<NamespaceState> lost = barrier.read(90);
        barrier.verifyPositions(() -> 2);
        apply(1);
        assertThat(stored).isNotDone();
        assertThat(lost).isNotDone();
        apply(2);
        assertRevision(stored, 2);
        assertRevision(lost, 2);
        assertThat(barrier.waiting()).isZero();
    }

    @Test
    void r1_aPositionThatArrivesWhileTheStoreIsRead_isNotTakenAsLost() throws IOException {
        CompletableFuture<NamespaceState> lost = barrier.read(90);
        List<CompletableFuture<NamespaceState>> late = new ArrayList<>();
        barrier.verifyPositions(() -> {
            late.add(barrier.read(1));
            return 0;
        });
        assertRevision(lost, 0);
        assertThat(late.getFirst()).isNotDone();
    }

    @Test
    void i4_aMadeUpPosition_affectsNoOtherRead_andIsForgottenWithItsCall() throws Exception {
        Context.CancellableContext call = Context.current().withCancellation();
        CompletableFuture<NamespaceState> madeUp = call.call(() -> ReadService.await(alpha, Long.MAX_VALUE));
        assertRevision(barrier.read(0), 0);
        assertThat(barrier.waiting()).isOne();
        call.close();
        assertThat(barrier.waiting()).isZero();
        assertThat(madeUp).as("a canceled call gets no reply").isNotDone();

        barrier.read(Long.MAX_VALUE);
        timeOut();
        assertThat(barrier.waiting()).isZero();
        assertRevision(barrier.read(0), 0);
    }

    private void publish(long revision) {
        alpha.publish(alpha.state().with(LeaderRegister.empty(Instant.EPOCH), revision));
    }

    private void apply(long revision) {
        publish(revision);
        barrier.applied(revision);
    }

    private void timeOut() {
        waits.forEach(wait -> wait.completeExceptionally(new TimeoutException()));
    }

    private static void assertRevision(CompletableFuture<NamespaceState> read, long revision) {
        assertThat(read).isCompletedWithValueMatching(state -> state.revision() == revision, "revision " + revision);
    }
}
