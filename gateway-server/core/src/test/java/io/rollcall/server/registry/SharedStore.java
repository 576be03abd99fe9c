package io.rollcall.server.registry;

import io.rollcall.server.namespace.NamespaceName;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A store that the test shares with a gateway: the test plays the other gateways, and the network between. */
final class SharedStore implements RegistryStore {
    final List<List<NamespaceChanges>> batches = new CopyOnWriteArrayList<>();
    volatile Limits limits = Limits.NONE;
    /** What the next commit throws. */
    final AtomicReference<@Nullable IOException> next = new AtomicReference<>();
    /** Whether the commit in doubt took effect; null: not known yet. */
    volatile @Nullable Boolean outcome;

    volatile long branch = 7;
    private @Nullable Follower follower;

    Follower follower() {
        if (follower == null) {
            throw new AssertionError("nobody follows");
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
    public void follow(Follower told) {
        follower = told;
    }

    @Override
    public void commit(List<NamespaceChanges> batch) throws IOException {
        IOException failure = next.getAndSet(null);
        if (failure != null) {
            throw failure;
        }
        batches.add(batch);
    }

    @Override
    public boolean settle() throws IOException {
        Boolean known = outcome;
        if (known == null) {
            throw new CommitInDoubtException("still in doubt", new IOException("in a test"));
        }
        return known;
    }

    @Override
    public void probe() {}

    @Override
    public void close() {}
}
