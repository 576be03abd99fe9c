package io.rollcall.bench;

import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** One node's stream of heartbeats, to a gateway or to etcd. Only one thread at a time may send. */
final class HeartbeatStream {
    private final ClientCall<byte[], byte[]> call;
    private final byte[] request;
    private final ReplyCheck check;
    private final CompletableFuture<Status> closed = new CompletableFuture<>();
    private final Queue<CompletableFuture<Void>> unanswered = new ConcurrentLinkedQueue<>();

    /** Checks whether a reply is an acknowledgment, which shows that the node is still registered. */
    interface ReplyCheck {
        boolean isAcknowledgment(byte[] reply) throws IOException;
    }

    /** Opens the stream as soon as the channel has connected. */
    HeartbeatStream(ManagedChannel channel, String method, byte[] request, ReplyCheck check) {
        this.request = request;
        this.check = check;
        call = channel.newCall(
                RawMethod.of(method, RawMethod.BYTES),
                CallOptions.DEFAULT.withWaitForReady().withExecutor(MoreExecutors.directExecutor()));
        call.start(new Replies(), new Metadata());
    }

    /**
     * Sends a heartbeat, and returns a future that completes with its acknowledgment. The future fails if the stream
     * closes before the reply arrives, or if the reply is not an acknowledgment.
     */
    CompletableFuture<Void> send() {
        CompletableFuture<Void> reply = new CompletableFuture<>();
        unanswered.add(reply);
        if (closed.isDone()) {
            reply.completeExceptionally(closed.join().asException());
        } else {
            call.sendMessage(request);
            call.request(1);
        }
        return reply;
    }

    CompletableFuture<Status> whenClosed() {
        return closed;
    }

    void cancel() {
        call.cancel("the node disconnects", null);
    }

    private final class Replies extends ClientCall.Listener<byte[]> {

        @Override
        public void onMessage(byte[] reply) {
            CompletableFuture<Void> acknowledged = unanswered.remove();
            try {
                if (!check.isAcknowledgment(reply)) {
                    throw new IOException("the node is no longer registered");
                }
                acknowledged.complete(null);
            } catch (IOException e) {
                acknowledged.completeExceptionally(e);
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            closed.complete(status);
            unanswered.forEach(reply -> reply.completeExceptionally(status.asException()));
        }
    }
}
