package io.rollcall.server.api.registry;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.Replies;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.ReadBarrier;
import io.rollcall.server.registry.Registry;
import io.rollcall.v1.Position;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Implements the step that all gRPC reads share. A request can name a revision in {@code not_before}, and the read then
 * waits until this gateway's state has reached that revision (R1).
 */
public final class ReadService {
    private ReadService() {}

    /**
     * Returns the minimum revision that a read must reflect, as given in the request's {@code not_before} field.
     * Returns 0 if {@code not_before} has another registry ID, because revisions of different registries cannot be
     * compared.
     *
     * <p>{@code not_before} also names the branch of the history that wrote the revision, but this method ignores the
     * branch, because an unknown branch is ambiguous. It may have been lost when a backup was restored. It may also
     * belong to a new owner of the namespace, whose changes have not reached this gateway yet. Only a read of the store
     * can distinguish these cases, and {@link ReadBarrier#verifyPositions} performs that read.
     *
     * @throws io.rollcall.server.base.error.RefusedException if the revision is negative
     */
    public static long revision(Position notBefore, Registry registry) {
        long revision = notBefore.getRevision();
        if (revision < 0) {
            throw Refusal.BAD_FIELD.because("not_before.revision: " + revision + " (expected: 0 or more)");
        }
        return revision > 0 && notBefore.getRegistryId().equals(registry.id()) ? revision : 0;
    }

    /**
     * Returns a future with the namespace's state once that state has reached {@code seenRevision}, as
     * {@link ReadBarrier#read} does. If the current gRPC call is canceled, the gateway stops waiting, and the future
     * never completes. A read thus waits only while its call is open, so the namespace's quota on open calls also
     * limits the number of waiting reads (I4).
     */
    public static CompletableFuture<NamespaceState> await(NamespaceRegistry namespace, long seenRevision) {
        CompletableFuture<NamespaceState> state = namespace.barrier().read(seenRevision);
        if (state.isDone()) {
            return state;
        }
        Context.current().addListener(_ -> state.cancel(false), Runnable::run);
        return state.exceptionallyCompose(failure -> failure instanceof CancellationException
                ? new CompletableFuture<>()
                : CompletableFuture.failedFuture(failure));
    }

    /**
     * Replies to the current call once this gateway's state has reached the revision in {@code notBefore}.
     *
     * @param deferredExecutor sends the reply if the read had to wait, to keep that work off the writer thread
     */
    static <M> void reply(
            Registry registry,
            Position notBefore,
            StreamObserver<M> reply,
            Function<NamespaceState, M> toReply,
            Executor deferredExecutor) {
        CompletableFuture<NamespaceState> state =
                await(registry.of(CurrentCall.caller().namespace()), revision(notBefore, registry));
        if (state.isDone() && !state.isCompletedExceptionally()) {
            Replies.send(reply, toReply.apply(state.join()));
        } else {
            Replies.send(reply, state, toReply, deferredExecutor);
        }
    }
}
