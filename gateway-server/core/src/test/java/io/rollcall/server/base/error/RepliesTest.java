package io.rollcall.server.base.error;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests that a caller always receives a reply or an error, even if building or sending the reply fails. */
class RepliesTest {
    private final List<Object> received = new ArrayList<>();
    private Error sendError = new LinkageError("not set");
    private boolean fails;

    private final StreamObserver<String> caller = new StreamObserver<>() {
        @Override
        public void onNext(String value) {
            if (fails) {
                throw sendError;
            }
            received.add(value);
        }

        @Override
        public void onError(Throwable thrown) {
            received.add(thrown);
        }

        @Override
        public void onCompleted() {
            received.add("completed");
        }
    };

    @Test
    void aResult_isSent() {
        Replies.send(caller, CompletableFuture.completedFuture(7), _ -> "seven");
        assertThat(received).containsExactly("seven", "completed");
    }

    /**
     * The reply is sent from a future's callback, where an uncaught error would be swallowed without failing the call.
     */
    @Test
    void anErrorWhileSending_failsTheCall() {
        fails = true;
        sendError = new OutOfMemoryError("Cannot reserve 4194304 bytes of direct buffer memory");
        CompletableFuture<Integer> later = new CompletableFuture<>();
        Replies.send(caller, later, _ -> "seven");
        later.complete(7);
        assertThat(received).containsExactly(sendError);
    }

    @Test
    void anErrorWhileBuildingTheReply_failsTheCall() {
        Error bug = new StackOverflowError("simulated bug");
        Replies.send(caller, CompletableFuture.completedFuture(7), _ -> {
            throw bug;
        });
        assertThat(received).containsExactly(bug);
    }
}
