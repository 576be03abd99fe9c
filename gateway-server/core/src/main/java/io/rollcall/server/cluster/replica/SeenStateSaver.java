package io.rollcall.server.cluster.replica;

import io.rollcall.server.store.etcd.EtcdStore;
import io.rollcall.server.store.etcd.RollbackDetector;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the versions of the etcd keys that this gateway has seen, so that the {@link RollbackDetector} can notice a
 * restore of etcd even after the gateway has restarted. Saving runs in the background, so that no commit waits for an
 * additional disk flush. After a crash, only the changes since the last save are forgotten. Thread-safe.
 */
final class SeenStateSaver {
    private static final Logger log = LoggerFactory.getLogger(SeenStateSaver.class);
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration URGENT_INTERVAL = Duration.ofMillis(50);

    private final EtcdStore store;
    private final ScheduledExecutorService timer;
    private boolean isFailing; // accessed only by the timer's thread

    /**
     * Creates a saver, but does not start it.
     *
     * @param timer runs the periodic saves. It must run no task that calls etcd, because such a task would delay the
     *     saves when etcd has just failed. The saves matter most at that time, because etcd may be restored next
     */
    SeenStateSaver(EtcdStore store, ScheduledExecutorService timer) {
        this.store = store;
        this.timer = timer;
    }

    void start() {
        timer.scheduleWithFixedDelay(this::saveAndLog, 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        timer.scheduleWithFixedDelay(this::saveIfUrgent, 0, URGENT_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    void save() throws IOException {
        store.rollbackDetector().save(store.appliedRevision());
    }

    private void saveIfUrgent() {
        if (store.rollbackDetector().isSaveUrgent()) {
            saveAndLog();
        }
    }

    private void saveAndLog() {
        try {
            save();
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing && !timer.isShutdown()) {
                log.warn(
                        "cannot write to the data directory, so a rollback of etcd may go undetected after a restart: {}",
                        e.toString());
            }
            isFailing = true;
        }
    }
}
