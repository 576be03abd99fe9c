package io.rollcall.systemtests.api;

import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.registry.RegistryStore.NamespaceChanges;
import io.rollcall.server.testing.ForwardingStore;
import io.rollcall.systemtests.harness.JvmSetup;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/**
 * Blocks or fails the commits of an in-process gateway's store. Pass {@link #wrap} to {@code GatewayBuilder.wrapStore}.
 */
final class StoreFaults {
    private final CountDownLatch released = new CountDownLatch(1);
    private volatile boolean isHolding;
    private volatile boolean hasHeldACommit;
    private volatile boolean isFailing;

    RegistryStore wrap(RegistryStore store) {
        return new ForwardingStore(store) {
            @Override
            public void commit(List<NamespaceChanges> batch) throws IOException {
                if (isHolding) {
                    hasHeldACommit = true;
                    Uninterruptibles.awaitUninterruptibly(released, JvmSetup.TIMEOUT);
                }
                requireWorking();
                super.commit(batch);
            }

            @Override
            public void probe() throws IOException {
                requireWorking();
                super.probe();
            }
        };
    }

    private void requireWorking() throws IOException {
        if (isFailing) {
            throw new IOException("injected by the test");
        }
    }

    /** Makes commits wait until {@link #release}. */
    void hold() {
        isHolding = true;
    }

    void awaitHeldCommit() {
        await("a commit").until(() -> hasHeldACommit);
    }

    void release() {
        released.countDown();
    }

    void setFailing(boolean failing) {
        isFailing = failing;
    }
}
