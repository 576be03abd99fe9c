package io.rollcall.server.testing;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.RegistryStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A fake store that records each committed batch. {@link #load} always returns an empty registry. A test can make
 * commits fail or block.
 */
public final class FakeRegistryStore implements RegistryStore {
    private final List<List<NamespaceChanges>> batches = new CopyOnWriteArrayList<>();
    private volatile boolean isFailing;
    private volatile boolean shouldThrowError;
    private volatile HeldCommit held = new HeldCommit(new CountDownLatch(0), new CountDownLatch(0));

    public void setFailing(boolean failing) {
        isFailing = failing;
    }

    /** Makes the next commit throw an {@link Error}. */
    public void throwErrorOnNextCommit() {
        shouldThrowError = true;
    }

    /**
     * Makes the next commit block until {@link #releaseHeldCommit} is called. The commit then succeeds or fails as
     * usual.
     */
    public void holdNextCommit() {
        held = new HeldCommit(new CountDownLatch(1), new CountDownLatch(1));
    }

    public void awaitHeldCommit() {
        await(held.started());
    }

    public void releaseHeldCommit() {
        held.released().countDown();
    }

    private record HeldCommit(CountDownLatch started, CountDownLatch released) {}

    private static void await(CountDownLatch latch) {
        try {
            if (!latch.await(Eventually.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new AssertionError("timed out waiting for the held commit to start or be released");
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    public List<List<NamespaceChanges>> batches() {
        return batches;
    }

    @Override
    public String registryId() {
        return "fake";
    }

    @Override
    public long branch(int slot) {
        return 7;
    }

    @Override
    public Map<NamespaceName, StoredNamespace> load() {
        return Map.of();
    }

    @Override
    public void commit(List<NamespaceChanges> batch) throws IOException {
        if (shouldThrowError) {
            shouldThrowError = false;
            throw new StackOverflowError("injected by the test");
        }
        held.started().countDown();
        await(held.released());
        probe();
        batches.add(batch);
    }

    @Override
    public void forget(NamespaceName namespace) throws IOException {
        probe();
    }

    @Override
    public void probe() throws IOException {
        if (isFailing) {
            throw new IOException("disk full");
        }
    }

    @Override
    public void close() {}
}
