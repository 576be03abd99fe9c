package io.rollcall.server.registry;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.util.concurrent.Uninterruptibles;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.TenantQueue;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.base.threads.CatchAll;
import io.rollcall.server.base.threads.ThreadHeartbeat;
import io.rollcall.server.registry.NamespaceRegistry.Pending;
import io.rollcall.server.registry.NamespaceRegistry.Suspension;
import io.rollcall.server.registry.RegistryStore.NamespaceChanges;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The single thread that executes commands. It serves tenants in round-robin order, skipping those without queued
 * commands. Each iteration of the thread's loop is called a turn. In a turn, the thread computes the changes for a
 * limited number of commands per tenant and writes those changes to the audit log. The thread then commits the
 * changes to the store in one batch, and only afterward makes them visible to readers.
 *
 * <p>Commands that arrive during a commit wait for the next batch, so batches grow with the store's latency and one
 * slow disk flush serves many commands. If a commit fails, its changes are discarded before any reader has seen them.
 * Deciding the next batch during a commit would save only microseconds, and those decisions would have to be undone if
 * the commit failed.
 *
 * <p>A commit is "in doubt" if the writer does not know whether the commit took effect. Until the outcome is known, the
 * writer refuses all other commands. The callers of the in-doubt commit get a retryable error. The audit log records a
 * failure only once the commit is known to have failed.
 */
final class RegistryWriter implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RegistryWriter.class);

    /**
     * The maximum number of commands that the writer takes from one tenant in each iteration of its loop, so that a
     * busy tenant cannot starve the others. If the tenant is a team, this number is divided equally among the team's
     * namespaces that have queued commands.
     */
    private static final int COMMANDS_PER_TURN = 64;

    private static final int TENANTS_PER_BATCH = 64;
    private static final long IDLE_MILLIS = 200;
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(10);

    private final RegistryStore store;
    private final AuditSink audit;
    private final List<RegistryListener> listeners;
    private final Clock clock;
    private final StoreHealth health;
    /**
     * The namespaces that have queued commands. An empty Optional is added to wake the writer thread without naming a
     * namespace.
     */
    private final BlockingQueue<Optional<NamespaceRegistry>> ready = new LinkedBlockingQueue<>();
    /**
     * The namespaces that the writer has taken from {@link #ready} but has not processed yet, grouped by tenant for
     * round-robin scheduling. Accessed only by the writer thread.
     */
    private final TenantQueue<NamespaceRegistry> waiting = new TenantQueue<>();
    /** The tasks that handle notifications from the store (ownership changes and commits), in order of arrival. */
    private final Queue<Runnable> storeEvents = new ConcurrentLinkedQueue<>();

    private final ThreadHeartbeat heartbeat = new ThreadHeartbeat("registry-writer");
    private final Thread thread = new Thread(this::run, heartbeat.name());
    private volatile Predicate<CallIdentity> isRevoked = _ -> false;
    private volatile Tenants tenants = new Tenants();
    private volatile Predicate<NamespaceName> isClosing = _ -> false;
    private volatile boolean isClosed;
    /**
     * Set once the writer thread has stopped reading the {@code ready} queue. From then on, a thread that adds a
     * namespace to that queue must itself refuse the namespace's queued commands.
     */
    private volatile boolean isTerminated;
    /**
     * The batch whose commit may or may not have taken effect, or null if there is none. Accessed only by the writer
     * thread.
     */
    private @Nullable Batch inDoubt;
    /**
     * The batches that were waiting behind the in-doubt batch and will not be committed. The client commands in these
     * batches have already failed.
     *
     * <p>The gateway's internal commands, such as lease expiries, fail only once the outcome of the in-doubt commit is
     * known, because part of such a command may be in the in-doubt batch. If an expiry failed earlier, the gateway
     * would accept heartbeats again for a session that the in-doubt commit may have ended.
     */
    private final List<Batch> batchesAfterInDoubt = new ArrayList<>();

    RegistryWriter(RegistryStore store, AuditSink audit, List<RegistryListener> listeners, Clock clock, Ticker ticker) {
        this.store = store;
        this.audit = audit;
        this.listeners = List.copyOf(listeners);
        this.clock = clock;
        this.health = new StoreHealth(clock, ticker);
    }

    void refuseCallers(Predicate<CallIdentity> condition) {
        isRevoked = condition;
    }

    void shareAmong(Tenants newTenants) {
        tenants = newTenants;
    }

    void refuseRegistrations(Predicate<NamespaceName> condition) {
        isClosing = condition;
    }

    StoreHealth health() {
        return health;
    }

    /** Returns the writer thread's progress signal, which is used to detect that the thread has hung. */
    ThreadHeartbeat heartbeat() {
        return heartbeat;
    }

    void start() {
        thread.start();
    }

    void wake(NamespaceRegistry namespace) {
        ready.add(Optional.of(namespace));
        if (isTerminated) {
            refuseRemaining();
        }
    }

    /** Schedules a task to run on the writer thread between batches. Tasks run in submission order. */
    void schedule(Runnable task) {
        storeEvents.add(task);
        ready.add(Optional.empty());
    }

    /**
     * Runs a task after all tasks that were passed to {@link #schedule} have completed. If no scheduled task is
     * pending, the given task runs immediately on the calling thread, which avoids waking the writer thread. That is
     * the usual case after this gateway's own commits.
     */
    void afterScheduledTasks(Runnable task) {
        if (storeEvents.isEmpty()) {
            task.run();
        } else {
            schedule(task);
        }
    }

    /** Runs the scheduled tasks. Must be called on the writer thread, or before that thread has started. */
    void runScheduledTasks() {
        for (Runnable task = storeEvents.peek(); task != null; task = storeEvents.peek()) {
            CatchAll.failureOf(task::run).ifPresent(e -> log.error("failed to handle an event from the store", e));
            // Remove the task only after it has run, because afterScheduledTasks() takes an empty queue to mean that
            // all tasks have completed.
            storeEvents.remove();
        }
    }

    private void run() {
        while (!isClosed || !ready.isEmpty() || !waiting.isEmpty()) {
            heartbeat.beat();
            try {
                turn(IDLE_MILLIS);
            } catch (InterruptedException _) {
                log.warn("the registry writer was interrupted; it will finish the queued commands and then stop");
                isClosed = true;
            }
        }
        isTerminated = true;
        refuseRemaining();
    }

    /** Executes one round of queued commands, waiting up to {@code idleMillis} if there are none. */
    void turn(long idleMillis) throws InterruptedException {
        Optional<NamespaceRegistry> first =
                waiting.isEmpty() ? ready.poll(idleMillis, TimeUnit.MILLISECONDS) : Optional.empty();
        runScheduledTasks();
        if (inDoubt != null) {
            ThreadHeartbeat.whileWaiting(() -> tryWrite(this::resolveInDoubt));
        }
        if (first != null) {
            List<Optional<NamespaceRegistry>> woken = new ArrayList<>(List.of(first));
            ready.drainTo(woken);
            woken.forEach(entry -> entry.ifPresent(namespace -> waiting.add(tenants.of(namespace.name()), namespace)));
            write(nextTurn());
        }
        // After a failed write, check whether the store works again. The writer checks whenever it is idle. However, a
        // standby's writer is never idle while it keeps receiving other gateways' commits, so a busy writer also checks
        // once per second.
        if (inDoubt == null && !health.isWritable() && (first == null || health.isProbeDue())) {
            ThreadHeartbeat.whileWaiting(this::probe);
        }
    }

    /** The number of commands that a namespace may execute in one iteration of the writer's loop. */
    private record Allowance(NamespaceRegistry namespace, int commands) {}

    private List<Allowance> nextTurn() {
        List<Allowance> turn = new ArrayList<>();
        for (int left = Math.min(waiting.tenants(), TENANTS_PER_BATCH); left > 0; left--) {
            List<NamespaceRegistry> namespaces = waiting.takeTurn(COMMANDS_PER_TURN);
            namespaces.forEach(namespace -> turn.add(new Allowance(namespace, COMMANDS_PER_TURN / namespaces.size())));
        }
        return turn;
    }

    private void write(List<Allowance> turn) {
        List<Decision> decisions = new ArrayList<>();
        try {
            // Catch unexpected errors, because this thread is shared by all tenants and must keep running, and every
            // caller must get a reply.
            CatchAll.failureOf(() -> decideAndCommit(turn, decisions)).ifPresent(error -> {
                log.error("a batch of commands failed unexpectedly; continuing with the next batch", error);
                decisions.forEach(decision -> decision.fail(error));
            });
        } finally {
            turn.forEach(allowance -> allowance.namespace().finishTurn());
        }
    }

    private void decideAndCommit(List<Allowance> turn, List<Decision> decisions) {
        turn.forEach(allowance -> decide(allowance.namespace(), allowance.commands(), decisions));
        List<Batch> remaining = new ArrayList<>(Batch.pack(decisions, store.limits()));
        try {
            while (!remaining.isEmpty()) {
                commitAndApply(remaining.getFirst());
                remaining.removeFirst();
            }
        } catch (RefusedException refused) {
            remaining.stream().filter(batch -> batch != inDoubt).forEach(batch -> refuse(batch, refused));
        }
    }

    private void refuse(Batch batch, RefusedException refused) {
        if (inDoubt == null) {
            batch.fail(refused);
        } else {
            batch.failCallers(refused);
            batchesAfterInDoubt.add(batch);
        }
    }

    /**
     * Computes the changes of up to {@code maxCommands} queued commands of a namespace. Each command sees the
     * uncommitted changes of the commands before it.
     */
    private void decide(NamespaceRegistry namespace, int maxCommands, List<Decision> decisions) {
        NamespaceState state = namespace.state();
        // A namespace is suspended while it is damaged or is being deleted. It then accepts only EraseNamespace, which
        // is refused at any other time. Read the value once for all commands, so that an erasure is never committed
        // together with other changes to the same namespace.
        Suspension suspension = namespace.suspension();
        for (Pending<?> pending : namespace.dequeue(maxCommands)) {
            if (!namespace.isOwner()) {
                pending.reply().completeExceptionally(NamespaceRegistry.notOwner());
            } else if ((suspension == Suspension.NONE) == pending.command() instanceof EraseNamespace) {
                pending.reply().completeExceptionally(Registry.notServed(suspension));
            } else if (inDoubt != null) {
                pending.reply().completeExceptionally(notDurable());
            } else if (isRevoked.test(pending.identity())) {
                pending.reply().completeExceptionally(RefusedException.certificateRevoked());
            } else if (pending.command() instanceof RegisterNode && isClosing.test(namespace.name())) {
                pending.reply()
                        .completeExceptionally(Refusal.NAMESPACE_CLOSING.because(
                                "the namespace is about to be deleted; retry in case it is kept"));
            } else {
                Decision decision = Decision.of(namespace, pending, state, clock.instant());
                decisions.add(decision);
                state = decision.after();
            }
        }
    }

    private void commitAndApply(Batch batch) {
        List<NamespaceChanges> changes = batch.changes();
        if (!changes.isEmpty()) {
            ThreadHeartbeat.whileWaiting(() -> health.timeCommit(() -> commit(batch, changes)));
        }
        finish(batch);
    }

    private void finish(Batch batch) {
        batch.apply(listeners);
        batch.rejections().forEach(audit::recordRefusal);
        batch.reply();
    }

    private void commit(Batch batch, List<NamespaceChanges> changes) {
        health.attemptStarted();
        // If the last write failed, check the store first, to avoid writing audit records for changes that the store
        // cannot accept.
        if (health.failure().isPresent() && !tryWrite(store::probe)) {
            throw notDurable();
        }
        if (!tryWrite(() -> audit.recordIntent(batch.outcomes()))) {
            throw Refusal.AUDIT_UNAVAILABLE.because("the change could not be written to the audit log; try again");
        }
        Optional<Throwable> failure = CatchAll.failureOf(() -> store.commit(changes));
        if (failure.isEmpty()) {
            health.succeeded();
            return;
        }
        if (failure.get() instanceof OwnershipLostException) {
            // Reporting an outage would make the gateway unready, and the health of all its clusters unknown.
            health.succeeded();
        } else {
            health.failed(failure.get());
        }
        if (failure.get() instanceof CommitInDoubtException) {
            inDoubt = batch;
            batch.failCallers(notDurable());
        } else {
            audit.retract();
        }
        throw notDurable();
    }

    /** Returns whether the write succeeded. A failure marks the store as unhealthy. */
    private boolean tryWrite(CatchAll.Task write) {
        Optional<Throwable> failure = CatchAll.failureOf(write);
        failure.ifPresent(health::failed);
        return failure.isEmpty();
    }

    private static RefusedException notDurable() {
        return Refusal.STORE_UNAVAILABLE.because("the change could not be written to the store; try again");
    }

    /**
     * Queries the store for the outcome of the in-doubt commit. Applies the batch if the commit succeeded; otherwise
     * records the failure in the audit log and fails the batch.
     */
    private void resolveInDoubt() throws IOException {
        Batch batch = Objects.requireNonNull(inDoubt);
        health.attemptStarted();
        boolean isCommitted = store.resolveCommit();
        inDoubt = null;
        health.succeeded();
        if (isCommitted) {
            finish(batch);
        } else {
            audit.retract();
            batch.fail(notDurable());
        }
        batchesAfterInDoubt.forEach(refused -> refused.fail(notDurable()));
        batchesAfterInDoubt.clear();
    }

    /**
     * Checks whether the audit log and the store are writable again after a failure. Without this check, an idle
     * gateway would not notice the recovery until the next write.
     */
    private void probe() {
        health.attemptStarted();
        if (tryWrite(audit::probe) && tryWrite(store::probe)) {
            health.succeeded();
        }
    }

    private void refuseRemaining() {
        for (Optional<NamespaceRegistry> woken = ready.poll(); woken != null; woken = ready.poll()) {
            woken.stream()
                    .flatMap(namespace -> namespace.dequeue(Integer.MAX_VALUE).stream())
                    .forEach(pending -> pending.reply()
                            .completeExceptionally(Refusal.SHUTTING_DOWN.because("the gateway is shutting down")));
        }
    }

    @Override
    public void close() {
        isClosed = true;
        ready.add(Optional.empty()); // Wake the writer thread so that it notices the shutdown.
        Uninterruptibles.joinUninterruptibly(thread, SHUTDOWN_TIMEOUT);
        if (thread.isAlive()) {
            log.error(
                    "shutdown timed out after {} waiting for a store write; queued changes were not committed",
                    SHUTDOWN_TIMEOUT);
        }
    }
}
