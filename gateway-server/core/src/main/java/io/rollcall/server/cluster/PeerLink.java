package io.rollcall.server.cluster;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.rollcall.peer.ActionOutcome;
import io.rollcall.peer.AdministratorAction;
import io.rollcall.peer.PeerConsoleServiceGrpc;
import io.rollcall.peer.PeerServiceGrpc;
import io.rollcall.peer.SilencesReply;
import io.rollcall.peer.SilencesRequest;
import io.rollcall.server.failure.RefusalStatus;
import io.rollcall.server.failure.RefusedException;
import io.rollcall.server.registry.NamespaceRegistry;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A connection to another gateway, for calls and for heartbeats. Thread-safe. */
final class PeerLink implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PeerLink.class);

    private final ManagedChannel channel;
    private final PassedHeartbeats heartbeats;

    /** @param broke is told if the other gateway ends it */
    PeerLink(ManagedChannel channel, LongSupplier nanos, Runnable broke) {
        this.channel = channel;
        this.heartbeats = new PassedHeartbeats(PeerServiceGrpc.newStub(channel), nanos, broke);
    }

    /** Returns whether nothing more can be asked on it. */
    boolean isOver() {
        return heartbeats.isOver();
    }

    ManagedChannel channel() {
        return channel;
    }

    PassedHeartbeats heartbeats() {
        return heartbeats;
    }

    /**
     * Passes on what an administrator does.
     *
     * @return fails with a {@link io.rollcall.server.failure.RefusedException} if nothing was changed for certain, and with a
     *     {@link TimeoutException} if that is not known
     */
    CompletableFuture<ActionOutcome> act(AdministratorAction action) {
        CompletableFuture<ActionOutcome> answer = new CompletableFuture<>();
        PeerConsoleServiceGrpc.newStub(channel).act(action, new StreamObserver<>() {
            @Override
            public void onNext(ActionOutcome outcome) {
                answer.complete(outcome);
            }

            @Override
            public void onError(Throwable failure) {
                Metadata trailers = Status.trailersFromThrowable(failure);
                answer.completeExceptionally(
                        refusal(Status.fromThrowable(failure), trailers == null ? new Metadata() : trailers)
                                .<Throwable>map(refused -> refused)
                                .orElseGet(() -> new TimeoutException("the gateway that decides did not answer")));
            }

            @Override
            public void onCompleted() {}
        });
        return answer;
    }

    /**
     * Returns the refusal of a call that was passed on, as its caller is to get it; empty: the other gateway sent none.
     * This gateway has accepted the caller, so a refusal of credentials or rights is about this gateway, whose record in
     * etcd may be missing for a moment.
     */
    static Optional<RefusedException> refusal(Status status, Metadata trailers) {
        return RefusalStatus.refusal(status, trailers)
                .map(refused -> switch (refused.refusal().code()) {
                    case UNAUTHENTICATED, PERMISSION_DENIED -> NamespaceRegistry.decidedElsewhere();
                    default -> refused;
                });
    }

    /** Asks which nodes are silent that the other gateway hears. */
    void silences(Consumer<SilencesReply> told) {
        PeerServiceGrpc.newStub(channel).silences(SilencesRequest.getDefaultInstance(), new StreamObserver<>() {
            @Override
            public void onNext(SilencesReply reply) {
                told.accept(reply);
            }

            @Override
            public void onError(Throwable failure) {
                log.debug("another gateway does not say which nodes are silent", failure);
            }

            @Override
            public void onCompleted() {}
        });
    }

    /** Notices a gateway that stands still: its connections stay open, and what was asked of it would wait for ever. */
    void look() {
        if (heartbeats.isAnswered()) {
            heartbeats.ping();
        } else {
            close();
        }
    }

    /** Closes the connection once its open calls are answered: a stream that is refused leaves it open. */
    void retire() {
        channel.shutdown();
    }

    /** Ends what is open on it: it is asked again elsewhere, if that is safe. */
    @Override
    public void close() {
        heartbeats.close(); // first, or it takes the end for the other gateway's
        channel.shutdownNow();
    }
}
