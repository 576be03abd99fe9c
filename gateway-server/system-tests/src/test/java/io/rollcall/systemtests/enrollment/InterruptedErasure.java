package io.rollcall.systemtests.enrollment;

import static org.awaitility.Awaitility.await;

import io.rollcall.server.registry.CommitInDoubtException;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.registry.RegistryStore.NamespaceChanges;
import io.rollcall.server.testing.ForwardingStore;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;

/** A store that fails permanently at the first erasure, as if the gateway had crashed there. */
final class InterruptedErasure implements UnaryOperator<RegistryStore> {
    private final boolean takesEffect;
    private volatile boolean hasFailed;

    /** @param takesEffect whether the failure follows the commit instead of preceding it */
    InterruptedErasure(boolean takesEffect) {
        this.takesEffect = takesEffect;
    }

    void awaitFailure() {
        await("the erasure").until(() -> hasFailed);
    }

    @Override
    public RegistryStore apply(RegistryStore store) {
        return new ForwardingStore(store) {
            @Override
            public void commit(List<NamespaceChanges> batch) throws IOException {
                boolean isErasure = batch.stream().anyMatch(NamespaceChanges::isErasure);
                if (!isErasure || takesEffect) {
                    super.commit(batch);
                }
                if (isErasure) {
                    hasFailed = true;
                    throw new CommitInDoubtException("interrupted by the test", new IOException());
                }
            }

            @Override
            public boolean resolveCommit() throws IOException {
                throw new CommitInDoubtException("interrupted by the test", new IOException());
            }
        };
    }
}
