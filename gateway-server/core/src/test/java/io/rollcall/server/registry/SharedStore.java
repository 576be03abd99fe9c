package io.rollcall.server.registry;

import io.rollcall.server.base.identity.NamespaceName;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A fake of a store that several gateways share. Tests use it to simulate other gateways' commits, ownership changes
 * and network failures.
 */
final class SharedStore implements RegistryStore {
    final List<List<NamespaceChanges>> batches = new CopyOnWriteArrayList<>();
    final List<NamespaceName> forgotten = new CopyOnWriteArrayList<>();
    volatile Limits limits = Limits.NONE;
    /** The exception that the next commit throws, or null if it should succeed. */
    final AtomicReference<@Nullable IOException> nextFailure = new AtomicReference<>();
    /**
     * The value that {@link #resolveCommit} reports for a commit with an unknown outcome: true if the commit took
     * effect, false if it did not, or null if the outcome is still unknown.
     */
    volatile @Nullable Boolean outcome;

    volatile boolean failsProbes;
    volatile long branch = 7;
    private @Nullable Follower follower;

    Follower follower() {
        if (follower == null) {
            throw new AssertionError("no follower has been registered");
        }
        return follower;
    }

    @Override
    public String registryId() {
        return "shared";
    }

    @Override
    public long branch(int slot) {
        return branch;
    }

    @Override
    public Limits limits() {
        return limits;
    }

    @Override
    public Map<NamespaceName, StoredNamespace> load() {
        return Map.of();
    }

    @Override
    public void follow(Follower newFollower) {
        follower = newFollower;
    }

    @Override
    public void commit(List<NamespaceChanges> batch) throws IOException {
        IOException failure = nextFailure.getAndSet(null);
        if (failure != null) {
            throw failure;
        }
        batches.add(batch);
    }

    @Override
    public boolean resolveCommit() throws IOException {
        Boolean known = outcome;
        if (known == null) {
            throw new CommitInDoubtException("still in doubt", new IOException("in a test"));
        }
        return known;
    }

    @Override
    public void forget(NamespaceName namespace) {
        forgotten.add(namespace);
    }

    @Override
    public void probe() throws IOException {
        if (failsProbes) {
            throw new IOException("in a test");
        }
    }

    @Override
    public void close() {}
}
