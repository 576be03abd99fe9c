package io.rollcall.server.tenant.deletion;

import com.google.common.base.Throwables;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Sets;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.reload.Reloadable;
import io.rollcall.server.base.threads.SharedExecutors;
import io.rollcall.server.base.threads.SharedTimer;
import io.rollcall.server.cluster.Cluster;
import io.rollcall.server.cluster.ClusterStatus;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.DamagedRecords;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.blocklist.CertificateBlocklist;
import io.rollcall.server.tenant.deletion.NamespaceDeletion.Completion;
import io.rollcall.server.tenant.identity.EnrollmentState;
import io.rollcall.server.tenant.namespace.ServedNamespaces;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import io.rollcall.server.tenant.team.Teams;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Carries out the pending deletions of the namespaces that this gateway owns, on a dedicated thread. Also starts the
 * deletion of throwaway namespaces that have become idle, forgets deleted names, and raises the alarm for damaged
 * namespaces. Thread-safe.
 */
public final class DeletionService implements Reloadable, AutoCloseable {
    private static final Duration DAMAGE_CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Logger log = LoggerFactory.getLogger(DeletionService.class);
    private static final Duration IDLE_CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration FORGET_INTERVAL = Duration.ofMinutes(1);
    private static final long POLL_MILLIS = 100;
    private static final int POLLS_PER_RETRY = 10;
    private static final long ERASE_TIMEOUT_SECONDS = 10;

    private final Deletions deletions;
    private final NamespaceDeleter deleter;
    private final IdleCollector idle;
    private final DeletedNameCollector deletedNames;
    private final Registry registry;
    private final Alarms alarms;
    private final List<NamespaceRecords> kinds;
    private final Namespaces namespaces;
    private final ServedNamespaces served;
    private final Cluster cluster;
    private final Clock clock;
    private final SharedTimer thread = new SharedTimer("namespace-deletion");

    /**
     * The namespaces whose last deletion attempt has failed. They are retried less often, and a lasting failure is
     * logged only once.
     */
    private final Set<NamespaceName> failing = new HashSet<>();

    private long polls;

    /**
     * Creates the service, and makes the gateway stop serving the namespaces that are being deleted or have a damaged
     * record. Damage is detected only when a record is loaded, so call this constructor after the other components have
     * loaded their records.
     *
     * @param otherKinds the kinds of records to delete with a namespace, in addition to its entries in
     *     {@code blocklist}
     * @throws IOException if the store is unreadable or corrupt
     */
    public DeletionService(
            BasePart base,
            EnrollmentState state,
            Teams teams,
            GatewayBudget budget,
            ServedNamespaces served,
            Registry registry,
            Cluster cluster,
            CertificateBlocklist blocklist,
            List<NamespaceRecords> otherKinds)
            throws IOException {
        DamagedRecords records = state.damaged();
        deletions = new Deletions(base, records, registry, cluster.audit(), budget);
        namespaces = state.namespaces().records();
        deletions.all().forEach(deletion -> namespaces.updateTenant(deletion.namespace(), deletion.team()));
        deleter = new NamespaceDeleter(deletions, namespaces, teams, registry, blocklist, records, base.clock());
        deleter.configure(base.config());
        this.served = served;
        this.cluster = cluster;
        clock = base.clock();
        this.registry = registry;
        alarms = base.alarms();
        kinds = ImmutableList.<NamespaceRecords>builder()
                .add(blocklist::removeAll)
                .addAll(otherKinds)
                .add((namespace, _) -> records.discardAll(new NamespaceName(namespace)))
                .build();

        idle = new IdleCollector(base, state, registry, deleter, cluster.audit(), this::havePeersPublished);
        deletedNames = new DeletedNameCollector(
                base, deletions, namespaces, records, registry, cluster.audit().reader());
        served.onDeleted(deletions::discardLocalState);
        records.onQuarantine(registry::markRecordsDamaged);
        served.deferNewWhile(deleter::mayHaveMissedADeletion);
    }

    /**
     * Starts to carry out deletions.
     *
     * @param roles removes the roles that accounts and API tokens have in a deleted namespace
     */
    public void start(NamespaceRecords roles, SharedExecutors threads) {
        // Remove the users' roles in the namespace before its other records. Otherwise one of its administrators could
        // still add a record, such as a blocked certificate, after the records of that kind had been removed.
        List<NamespaceRecords> records =
                Stream.concat(Stream.of(roles), kinds.stream()).toList();
        thread.execute(() -> pollWhilePending(records));
        thread.repeat(this::sweepIdle, IDLE_CHECK_INTERVAL);
        thread.execute(this::forgetNames);
        thread.repeat(this::forgetNames, FORGET_INTERVAL);
        reportDamage();
        threads.repeat(this::reportDamage, DAMAGE_CHECK_INTERVAL);
    }

    /** Checks for idle namespaces immediately, without waiting for the periodic check that runs once per second. */
    public CompletableFuture<Void> sweepIdleNow() {
        return CompletableFuture.runAsync(this::sweepIdle, thread);
    }

    private void sweepIdle() {
        acknowledge();
        try {
            idle.sweep();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Forgets the deleted names that are due, without waiting for the periodic check that runs once per minute. */
    public CompletableFuture<Void> forgetNamesNow() {
        return CompletableFuture.runAsync(this::forgetNames, thread);
    }

    private void forgetNames() {
        try {
            if (deletedNames.sweep() && !thread.isShutdown()) {
                thread.execute(this::forgetNames);
            }
        } catch (IOException | ExecutionException | TimeoutException e) {
            // Two gateways can conflict when they forget names at the same time, which is no fault. Neither is a
            // store that closes during a shutdown.
            boolean isConflict = Throwables.getRootCause(e) instanceof WriteConflictException;
            log.atLevel(isConflict || thread.isShutdown() ? Level.DEBUG : Level.WARN)
                    .log("cannot forget the names of deleted namespaces; will retry: {}", e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void acknowledge() {
        cluster.acknowledgeDeletions(Set.copyOf(Sets.union(deletions.pendingIds(), idle.marks())));
    }

    public NamespaceDeleter deleter() {
        return deleter;
    }

    @Override
    public void configure(GatewayConfig changed) {
        deleter.configure(changed);
    }

    /** Keeps an alarm active for each namespace whose stored data is damaged. */
    private void reportDamage() {
        Map<NamespaceName, String> damaged = registry.damaged();
        damaged.forEach((name, problem) -> alarms.raise(
                Subject.of(AlarmType.NAMESPACE_DAMAGED, name),
                "the namespace's stored data is damaged (" + problem + ")",
                "the namespace is not served, its health is unknown, and backups fail; other namespaces are not"
                        + " affected",
                "keep the namespace's nodes running. Check the gateway's disk, and restart the gateway with the newest"
                        + " version that has used its store. If the damage remains, stop all gateways, keep the store,"
                        + " and restore a backup into a new, empty one with 'rollcall-gateway restore FILE'"));
        alarms.retain(
                AlarmType.NAMESPACE_DAMAGED,
                subject -> damaged.containsKey(subject.namespace().orElseThrow()));
    }

    /**
     * Works on the pending deletions once, and schedules the next call of this method. If no deletion is pending, the
     * next call is scheduled only when a new deletion begins.
     *
     * <p>Each call also tells the other gateways which deletions are pending at this gateway. After the last deletion
     * has ended, this method therefore runs once more, to withdraw that deletion from the list.
     */
    private void pollWhilePending(List<NamespaceRecords> records) {
        CompletableFuture<?> next = deletions.whenPending();
        try {
            poll(records);
        } finally {
            next.thenRun(() -> thread.schedule(() -> pollWhilePending(records), POLL_MILLIS, TimeUnit.MILLISECONDS));
        }
    }

    private void poll(List<NamespaceRecords> records) {
        acknowledge();
        boolean isRetryDue = ++polls % POLLS_PER_RETRY == 0;
        for (NamespaceName name :
                isRetryDue ? deletions.pending() : Sets.difference(deletions.pending(), Set.copyOf(failing))) {
            try {
                if (registry.owns(name)
                        && deletions.find(name).filter(this::isAcknowledged).isPresent()) {
                    complete(name, records);
                }
                if (deletions.find(name).map(NamespaceDeletion::isComplete).orElse(true)) {
                    // Reload the namespace's record before the name can be served again, so that the gateway no longer
                    // accepts the credentials of the deleted namespace.
                    namespaces.findLatest(name.value());
                    served.update();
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
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    /**
     * Returns whether all other gateways have seen the deletion. The deletion must not complete before then. A gateway
     * that has not seen it could still forward a call from a client of the deleted namespace, and that call could reach
     * a new namespace of the same name.
     */
    private boolean isAcknowledged(NamespaceDeletion deletion) {
        return havePeersPublished(deletion.id());
    }

    private boolean havePeersPublished(String id) {
        return cluster.status().stream()
                .flatMap(ClusterStatus::peers)
                .allMatch(peer -> peer.deletions().contains(id));
    }

    private void complete(NamespaceName name, List<NamespaceRecords> records)
            throws IOException, ExecutionException, TimeoutException, InterruptedException {
        // Read the namespace's revision before checking that the deletion is still incomplete. Right after that check,
        // another gateway may complete the deletion, and a new namespace may take the name. The new namespace then has
        // a later revision than the one read here, so the erasure below is refused instead of destroying its data.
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

    /**
     * Stops carrying out deletions. The thread is not interrupted, because an interrupt would make a running disk flush
     * fail.
     */
    @Override
    public void close() {
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        thread.shutdown();
        deletions.stopWaiting();
    }
}
