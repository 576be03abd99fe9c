package io.rollcall.server.cluster.replica;

import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.threads.SharedTimer;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.etcd.EtcdStore;
import io.rollcall.server.store.etcd.ReplicaFreshness;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the background tasks that check this gateway's replica against etcd. Each task has its own thread, because it
 * can block for seconds and must not delay the others.
 */
public final class ReplicaTasks implements Closeable {
    private static final Logger log = LoggerFactory.getLogger(ReplicaTasks.class);

    /**
     * The interval at which the gateway checks whether the revisions that clients are waiting for exist in etcd. A
     * client's read waits if it names a revision that this gateway has not received yet, but that revision may not
     * exist at all. Checking at a fixed interval, instead of once for each read, limits the load that clients can put
     * on etcd.
     */
    private static final Duration POSITION_INTERVAL = Duration.ofMillis(500);

    private final SharedTimer probeTimer = new SharedTimer("gateway-etcd-probe");
    private final SharedTimer positionTimer = new SharedTimer("gateway-positions");
    private final SharedTimer saveTimer = new SharedTimer("gateway-etcd-seen");
    private final FreshnessMonitor freshness;
    private final EtcdStore store;
    private final SeenStateSaver seenState;

    public ReplicaTasks(EtcdStore store, Alarms alarms) {
        this.store = store;
        freshness = new FreshnessMonitor(store.freshness(), store::isReplicating, alarms);

        seenState = new SeenStateSaver(store, saveTimer);
    }

    public void start(Registry registry) {
        probeTimer.scheduleWithFixedDelay(
                freshness::check, 0, ReplicaFreshness.PROBE_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        positionTimer.scheduleWithFixedDelay(
                () -> registry.all().forEach(this::verifyPositions),
                0,
                POSITION_INTERVAL.toMillis(),
                TimeUnit.MILLISECONDS);
        seenState.start();
    }

    /**
     * Finds the client reads that are waiting for a revision that does not exist in etcd, for example because a restore
     * has discarded it. Such a revision will never arrive, so those reads wait for etcd's latest revision instead (R1).
     */
    private void verifyPositions(NamespaceRegistry namespace) {
        try {
            namespace.barrier().verifyPositions(() -> store.readRevision(namespace.name()));
        } catch (IOException e) {
            // A debug message is enough here. An alarm already reports that etcd is unreachable, and the client reads
            // that are waiting for a revision are refused when they time out.
            log.atDebug()
                    .addKeyValue("namespace", namespace.name())
                    .setCause(e)
                    .log("cannot read the revision of namespace {} from etcd", namespace.name());
        }
    }

    /**
     * Stops the tasks, and saves one last time which versions of the etcd keys this gateway has seen (see
     * {@link SeenStateSaver}). Close the {@link EtcdStore} first, so that the saved state includes its last commits.
     */
    @Override
    public void close() throws IOException {
        List.of(probeTimer, positionTimer, saveTimer).forEach(SharedTimer::shutdownNow);
        seenState.save();
    }
}
