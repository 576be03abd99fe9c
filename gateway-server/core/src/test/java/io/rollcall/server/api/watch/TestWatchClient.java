package io.rollcall.server.api.watch;

import io.grpc.Channel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.rollcall.server.registry.watch.Replay;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchNodesResponse;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A watch client that passes the messages of one stream to a {@link Replay}. The client reads a fixed number of
 * messages and then stalls until it is resumed or canceled. Assertion failures in the replay are saved and rethrown by
 * {@link #cancel}.
 */
public final class TestWatchClient implements ClientResponseObserver<WatchNodesRequest, WatchNodesResponse> {
    private final Replay replay;
    private final int initialMessages;
    private final CountDownLatch initialReceived;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private ClientCallStreamObserver<WatchNodesRequest> call;

    /**
     * Opens a watch stream that resumes from the revision that {@code replay} has reached. The client reads
     * {@code initialMessages} messages and then pauses.
     */
    public TestWatchClient(Channel channel, Replay replay, int initialMessages) {
        this.replay = replay;
        this.initialMessages = initialMessages;
        this.initialReceived = new CountDownLatch(initialMessages);
        GatewayServiceGrpc.newStub(channel).watchNodes(replay.request(), this);
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<WatchNodesRequest> stream) {
        call = stream;
        stream.disableAutoRequestWithInitial(initialMessages);
    }

    @Override
    public void onNext(WatchNodesResponse message) {
        try {
            if (failure.get() == null) {
                replay.accept(message);
            }
        } catch (AssertionError e) {
            failure.set(e);
        }
        initialReceived.countDown();
    }

    @Override
    public void onError(Throwable error) {
        failure.compareAndSet(null, error);
        closed.countDown();
    }

    @Override
    public void onCompleted() {
        closed.countDown();
    }

    /** Waits until the client has received as many messages as the constructor's {@code initialMessages} specifies. */
    public TestWatchClient awaitInitialMessages() throws InterruptedException {
        initialReceived.await();
        return this;
    }

    /** Resumes reading from the stream, and reads all further messages without pausing again. */
    public void resumeReading() {
        call.request(Integer.MAX_VALUE);
    }

    /** Cancels the stream, waits for it to close, and rethrows any assertion failure from the replay. */
    public void cancel() throws InterruptedException {
        call.cancel("canceled by the test", null);
        closed.await();
        if (failure.get() instanceof AssertionError failed) {
            throw failed;
        }
    }

    /**
     * Waits for the gateway to close the stream. Returns the first stream error or assertion failure, or null if there
     * was none.
     */
    public Throwable awaitClose() throws InterruptedException {
        closed.await();
        return failure.get();
    }
}
