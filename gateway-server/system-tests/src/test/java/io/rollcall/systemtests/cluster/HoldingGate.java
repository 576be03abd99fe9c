package io.rollcall.systemtests.cluster;

import io.rollcall.systemtests.harness.Relay;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** Holds one piece back on the way between two servers, the n-th from now on, while the test does something to one of them. */
final class HoldingGate implements Relay.Gate {
    private final AtomicInteger left = new AtomicInteger(Integer.MAX_VALUE);
    private volatile CountDownLatch held = new CountDownLatch(1);
    private volatile CountDownLatch released = new CountDownLatch(0);

    void hold(int piece) {
        held = new CountDownLatch(1);
        released = new CountDownLatch(1);
        left.set(piece);
    }

    boolean isHeld() {
        return held.getCount() == 0;
    }

    void release() {
        left.set(Integer.MAX_VALUE);
        released.countDown();
    }

    @Override
    public void beforePiece() throws InterruptedException {
        if (left.get() != Integer.MAX_VALUE && left.decrementAndGet() == 0) {
            held.countDown();
            released.await();
        }
    }
}
