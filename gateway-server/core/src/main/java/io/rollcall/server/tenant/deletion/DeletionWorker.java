package io.rollcall.server.tenant.deletion;

import com.google.common.collect.Sets;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.threads.SharedTimer;
import io.rollcall.server.cluster.Cluster;
import io.rollcall.server.cluster.ClusterStatus;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.tenant.enroll.Enrollment;
import io.rollcall.server.tenant.state.NamespaceDeletion;
import io.rollcall.server.tenant.state.NamespaceDeletion.Completion;
import java.io.IOException;
import java.time.Clock;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the pending deletions of the namespaces that this gateway owns, on a dedicated thread. */
final class DeletionWorker {
    private static final Logger log = LoggerFactory.getLogger(DeletionWorker.class);
    private static final long POLL_MILLIS = 100;
    private static final int POLLS_PER_RETRY = 10;
    private static final long ERASE_TIMEOUT_SECONDS = 10;

    private final Deletions deletions;
    private final Registry registry;
    private final Enrollment enrollment;
    private final Cluster cluster;
    private final Clock clock;
    private final SharedTimer thread = new SharedTimer("namespace-deletion");

    /** The names whose last attempt failed. They are retried less often, and a lasting failure is logged only once. */
    private final Set<NamespaceName> failing = new HashSet<>();

    private long polls;

    DeletionWorker(Deletions deletions, Registry registry, Enrollment enrollment, Cluster cluster, Clock clock) {
        this.deletions = deletions;
        this.registry = registry;
        this.enrollment = enrollment;
        this.cluster = cluster;
        this.clock = clock;
    }

    /** @param records the records to remove, in this order */
    void start(List<NamespaceRecords> records) {
        thread.execute(() -> pollWhilePending(records));
    }

    /** The last poll finds nothing, and clears the acknowledgments. The worker then sleeps until a deletion begins. */
    private void pollWhilePending(List<NamespaceRecords> records) {
        CompletableFuture<?> next = deletions.whenPending();
        try {
            poll(records);
        } finally {
            next.thenRun(() -> thread.schedule(() -> pollWhilePending(records), POLL_MILLIS, TimeUnit.MILLISECONDS));
        }
    }

    private void poll(List<NamespaceRecords> records) {
        cluster.acknowledgeDeletions(deletions.pendingIds());
        boolean isRetryDue = ++polls % POLLS_PER_RETRY == 0;
        for (NamespaceName name :
                isRetryDue ? deletions.pending() : Sets.difference(deletions.pending(), Set.copyOf(failing))) {
            try {
                if (registry.owns(name)
                        && deletions.find(name).filter(this::isAcknowledged).isPresent()) {
                    complete(name, records);
                }
                if (deletions.find(name).filter(NamespaceDeletion::isComplete).isPresent()) {
                    enrollment.refresh(name); // The old credentials must be refused before the name is served again.
                    deletions.tryEnd(name);
                }
                failing.remove(name);
            } catch (IOException | ExecutionException | TimeoutException e) {
                if (failing.add(name)) {
                    log.atWarn()
                            .addKeyValue("namespace", name)
                            .setCause(e)
                            .log("cannot complete the deletion of namespace {}; retrying", name);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    /** A peer that has not seen the deletion could still forward a call from the deleted namespace into the next one. */
    private boolean isAcknowledged(NamespaceDeletion deletion) {
        return cluster.status().stream().flatMap(ClusterStatus::peers).allMatch(peer -> peer.deletions()
                .contains(deletion.id()));
    }

    private void complete(NamespaceName name, List<NamespaceRecords> records)
            throws IOException, ExecutionException, TimeoutException, InterruptedException {
        // Read the revision before the record. If another gateway completes the deletion afterwards, any data of the
        // name's next user has a later revision, and the erasure is refused.
        long revision = registry.revision(name);
        NamespaceDeletion deletion = deletions.refresh(name).orElse(null);
        if (deletion == null || deletion.isComplete() || !isAcknowledged(deletion)) {
            return;
        }
        List<Change> whileIncomplete = List.of(deletions.change(name, deletion, deletion));
        long erased = registry.erase(name, revision).get(ERASE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        for (NamespaceRecords kind : records) {
            kind.removeAll(name.value(), whileIncomplete);
        }
        deletions.replace(deletion, deletion.with(new Completion(clock.instant(), registry.id(), erased)), List.of());
        log.atInfo().addKeyValue("namespace", name).log("namespace {} has been deleted", name);
    }

    /** The thread is not interrupted, because an interrupt would make a running disk flush fail. */
    void close() {
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        thread.shutdown();
        deletions.stopWaiting();
    }
}
