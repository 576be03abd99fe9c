package io.rollcall.server.cluster.replica;

import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.threads.SharedTimer;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.etcd.EtcdStore;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/** Runs this package's tasks. Each has its own thread, because it can block for seconds and must not delay another. */
public final class ReplicaTasks implements Closeable {
    private final SharedTimer probeTimer = new SharedTimer("gateway-etcd-probe");
    private final SharedTimer positionTimer = new SharedTimer("gateway-positions");
    private final SharedTimer saveTimer = new SharedTimer("gateway-etcd-seen");
    private final FreshnessMonitor freshness;
    private final PositionVerifier positions;
    private final SeenStateSaver seenState;

    public ReplicaTasks(EtcdStore store, Alarms alarms) {
        freshness = new FreshnessMonitor(store.freshness(), store::isReplicating, alarms, probeTimer);
        positions = new PositionVerifier(store, positionTimer);
        seenState = new SeenStateSaver(store, saveTimer);
    }

    public void start(Registry registry) {
        freshness.start();
        positions.start(registry);
        seenState.start();
    }

    /** Stops the tasks, and saves the seen state one last time. Close the store first. */
    @Override
    public void close() throws IOException {
        List.of(probeTimer, positionTimer, saveTimer).forEach(SharedTimer::shutdownNow);
        seenState.save();
    }
}
