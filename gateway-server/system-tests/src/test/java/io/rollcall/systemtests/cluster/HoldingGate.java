package io.rollcall.systemtests.cluster;

import io.rollcall.systemtests.harness.Relay;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A hook that pauses a TCP relay between two servers. After {@code hold(n)}, the relay stops just before it forwards
 * the n-th chunk of data, so that a test can inject a fault at that point.
 */
final class HoldingGate implements Relay.ChunkHook {
    private final AtomicInteger remaining = new AtomicInteger(Integer.MAX_VALUE);
    private volatile CountDownLatch held = new CountDownLatch(1);
    private volatile CountDownLatch released = new CountDownLatch(0);

    void hold(int chunk) {
        held = new CountDownLatch(1);
        released = new CountDownLatch(1);
        remaining.set(chunk);
    }

    boolean isHeld() {
        return held.getCount() == 0;
    }

    void release() {
        remaining.set(Integer.MAX_VALUE);
        released.countDown();
    }

    @Override
    public void beforeChunk() throws InterruptedException {
        if (remaining.get() != Integer.MAX_VALUE && remaining.decrementAndGet() == 0) {
            held.countDown();
            released.await();
        }
    }
}
