package io.rollcall.server.cluster.replica;

import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.ReadBarrier;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.etcd.EtcdStore;
import java.io.IOException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically releases the reads that wait for a revision that etcd does not have, such as one that was lost in a
 * restore. See {@link ReadBarrier#verifyPositions}. The fixed interval limits the load that callers can put on etcd.
 *
 * @param timer a dedicated thread, because the check can block on etcd for seconds
 */
record PositionVerifier(EtcdStore store, ScheduledExecutorService timer) {
    private static final Logger log = LoggerFactory.getLogger(PositionVerifier.class);
    private static final long INTERVAL_MILLIS = 500;

    void start(Registry registry) {
        timer.scheduleWithFixedDelay(
                () -> registry.all().forEach(this::verify), INTERVAL_MILLIS, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void verify(NamespaceRegistry namespace) {
        try {
            namespace.barrier().verifyPositions(() -> store.readRevision(namespace.name()));
        } catch (IOException e) {
            // The waiting reads are refused when they time out, and an alarm reports the outage.
            log.atDebug()
                    .addKeyValue("namespace", namespace.name())
                    .setCause(e)
                    .log("cannot read the revision of namespace {} from etcd", namespace.name());
        }
    }
}
