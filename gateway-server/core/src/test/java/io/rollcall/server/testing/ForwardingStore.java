package io.rollcall.server.testing;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.registry.RegistryStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** A store that forwards all calls to a delegate. Tests override methods to inject faults. */
public class ForwardingStore implements RegistryStore {
    private final RegistryStore delegate;

    public ForwardingStore(RegistryStore delegate) {
        this.delegate = delegate;
    }

    @Override
    public String registryId() {
        return delegate.registryId();
    }

    @Override
    public Freshness freshness() {
        return delegate.freshness();
    }

    @Override
    public int slot(NamespaceName namespace) {
        return delegate.slot(namespace);
    }

    @Override
    public long branch(int slot) {
        return delegate.branch(slot);
    }

    @Override
    public Map<NamespaceName, StoredNamespace> load() throws IOException {
        return delegate.load();
    }

    @Override
    public Map<NamespaceName, String> damaged() {
        return delegate.damaged();
    }

    @Override
    public Limits limits() {
        return delegate.limits();
    }

    @Override
    public void follow(Follower follower) {
        delegate.follow(follower);
    }

    @Override
    public boolean resolveCommit() throws IOException {
        return delegate.resolveCommit();
    }

    @Override
    public void commit(List<NamespaceChanges> batch) throws IOException {
        delegate.commit(batch);
    }

    @Override
    public void forget(NamespaceName namespace) throws IOException {
        delegate.forget(namespace);
    }

    @Override
    public void probe() throws IOException {
        delegate.probe();
    }

    @Override
    public void close() {
        delegate.close();
    }
}
