package io.rollcall.server.registry;

import io.rollcall.server.failure.Refusal;
import io.rollcall.server.failure.RefusedException;
import io.rollcall.server.registry.NamespaceRegistry.Pending;
import io.rollcall.server.registry.RegistryStore.NamespaceChanges;
import io.rollcall.server.watchdog.CheckIn;
import io.rollcall.server.watchdog.OutOfMemory;
import java.io.IOException;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The single thread that executes commands. It takes namespaces with waiting commands in turns, decides a few commands
 * of each on a working state, writes all changes to the audit log, commits them in one batch, and only then publishes
 * them.
 *
 * <p>Commands that arrive during a commit wait for the next batch, so batches grow with the store's latency and one
 * slow disk flush serves many commands. A failed commit discards the working states, which readers never saw.
 *
 * <p>A commit whose outcome the store does not know yet is settled before anything else is decided. Its callers are told
 * to try again, and its line stays in the audit log until it is certain that it did not happen.
 */
final class RegistryWriter implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RegistryWriter.class);

    /** Commands of one namespace in one batch: a busy tenant gets no more until the others have had their turn. */
    private static final int TURN = 64;

    private static final int NAMESPACES_PER_BATCH = 64;
    private static final long IDLE_MILLIS = 200;
    private static final String DISK = "the store's or the audit log's disk";
    private static final Duration LAST_BATCHES = Duration.ofSeconds(10);

    private final RegistryStore store;
    private final AuditSink audit;
    private final List<RegistryListener> listeners;
    private final StoreHealth health;
    /** Namespaces with waiting commands; an empty one only wakes the thread. */
    private final BlockingQueue<Optional<NamespaceRegistry>> ready = new LinkedBlockingQueue<>();
    /** What the store told, in its order. */
    private final Queue<Runnable> news = new ConcurrentLinkedQueue<>();

    private final CheckIn checkIn = new CheckIn("registry-writer");
    private final Thread thread = new Thread(this::run, checkIn.name());
    private volatile boolean isClosed;
    /** The thread takes nothing from the queue any more; callers that add to it then empty it. */
    private volatile boolean isOver;
    /** The batch whose commit is in doubt; null: none. Of the thread alone. */
    private @Nullable Batch doubtful;
    /** What was decided on it, and is refused. The gateway's own commands learn that once its outcome is known. */
    private final List<Batch> afterDoubtful = new ArrayList<>();

    RegistryWriter(RegistryStore store, AuditSink audit, List<RegistryListener> listeners, StoreHealth health) {
        this.store = store;
        this.audit = audit;
        this.listeners = List.copyOf(listeners);
        this.health = health;
    }

    StoreHealth health() {
        return health;
    }

    /** Returns the check-in of its thread. */
    CheckIn checkIn() {
        return checkIn;
    }

    void start() {
        thread.start();
    }

    void wake(NamespaceRegistry namespace) {
        ready.add(Optional.of(namespace));
        if (isOver) {
            refuseRest();
        }
    }

    /** Has the thread do this between two batches, after what was told before. */
    void tell(Runnable told) {
        news.add(told);
        ready.add(Optional.empty());
    }

    /** Does what was told. On its thread, or before that has started. */
    void hearNews() {
        for (Runnable told = news.poll(); told != null; told = news.poll()) {
            try {
                told.run();
            } catch (RuntimeException | Error defect) {
                OutOfMemory.endProcessIf(defect);
                log.error("what the store told was not followed", defect);
            }
        }
    }

    private void run() {
        while (!isClosed || !ready.isEmpty()) {
            checkIn.here();
            try {
                turn(IDLE_MILLIS);
            } catch (InterruptedException e) {
                log.warn("the registry's writer was interrupted; it finishes what is waiting");
                isClosed = true;
            }
        }
        isOver = true;
        refuseRest();
    }

    /** Executes what is waiting, or waits for it that long. */
    void turn(long idleMillis) throws InterruptedException {
        Optional<NamespaceRegistry> first = ready.poll(idleMillis, TimeUnit.MILLISECONDS);
        hearNews();
        if (doubtful != null) {
            CheckIn.whileWaitingFor(DISK, this::settle);
        }
        if (first != null) {
            List<Optional<NamespaceRegistry>> woken = new ArrayList<>(List.of(first));
            ready.drainTo(woken, NAMESPACES_PER_BATCH - 1);
            write(woken.stream().flatMap(Optional::stream).toList());
        } else if (doubtful == null && !health.isWritable()) {
            CheckIn.whileWaitingFor(DISK, this::probe);
        }
    }

    private void write(List<NamespaceRegistry> turn) {
        List<Decision> decisions = new ArrayList<>();
        List<Batch> rest = new ArrayList<>();
        try {
            turn.forEach(namespace -> decide(namespace, decisions));
            rest.addAll(Batch.pack(decisions, store.limits()));
            while (!rest.isEmpty()) {
                commitAndApply(rest.get(0));
                rest.remove(0);
            }
        } catch (RefusedException refused) {
            rest.stream().filter(batch -> batch != doubtful).forEach(batch -> refuse(batch, refused));
        } catch (RuntimeException | Error defect) {
            OutOfMemory.endProcessIf(defect);
            // Any other defect: this thread is shared, and the callers must get an answer.
            log.error("a batch failed; the next one follows", defect);
            decisions.forEach(decision -> decision.fail(defect));
        } finally {
            turn.forEach(NamespaceRegistry::decided);
        }
    }

    private void refuse(Batch batch, RefusedException refused) {
        if (doubtful == null) {
            batch.fail(refused);
        } else {
            batch.failCallers(refused);
            afterDoubtful.add(batch);
        }
    }

    /** Decides a few commands of a namespace, each on the state that the one before leaves. */
    private void decide(NamespaceRegistry namespace, List<Decision> decisions) {
        NamespaceState state = namespace.state();
        for (Pending<?> pending : namespace.take(TURN)) {
            if (!namespace.isDecidedHere()) {
                pending.reply().completeExceptionally(NamespaceRegistry.decidedElsewhere());
            } else if (doubtful != null) {
                pending.reply().completeExceptionally(notDurable());
            } else {
                Decision decision = Decision.of(namespace, pending, state);
                decisions.add(decision);
                state = decision.after();
            }
        }
    }

    private void commitAndApply(Batch batch) {
        List<NamespaceChanges> changes = batch.changes();
        if (!changes.isEmpty()) {
            CheckIn.whileWaitingFor(DISK, () -> commit(batch, changes));
        }
        finish(batch);
    }

    private void finish(Batch batch) {
        batch.apply(listeners);
        batch.objections().forEach(audit::refused);
        batch.answer();
    }

    private void commit(Batch batch, List<NamespaceChanges> changes) {
        health.begins();
        try {
            if (health.failure().isPresent()) {
                store.probe(); // record nothing that cannot be committed
            }
            record(batch.outcomes());
            commit(changes);
            health.succeeded();
        } catch (RefusedException e) {
            throw e;
        } catch (CommitInDoubtException e) {
            health.failed(e);
            doubtful = batch;
            batch.failCallers(notDurable());
            throw notDurable();
        } catch (IOException | RuntimeException | Error e) {
            OutOfMemory.endProcessIf(e);
            health.failed(e);
            throw notDurable();
        }
    }

    private static RefusedException notDurable() {
        return Refusal.STORE_UNAVAILABLE.because("the change could not be made durable; try again");
    }

    private void record(List<CommandOutcome> outcomes) {
        try {
            audit.intend(outcomes);
        } catch (IOException | RuntimeException | Error e) {
            OutOfMemory.endProcessIf(e);
            health.failed(e);
            throw Refusal.AUDIT_UNAVAILABLE.because("the change could not be put on record; try again");
        }
    }

    private void commit(List<NamespaceChanges> changes) throws IOException {
        try {
            store.commit(changes);
        } catch (CommitInDoubtException e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) {
            OutOfMemory.endProcessIf(e);
            audit.retract();
            throw e;
        }
    }

    /** Asks for the outcome of the commit in doubt, and does what belongs to it. */
    private void settle() {
        Batch batch = Objects.requireNonNull(doubtful);
        health.begins();
        try {
            boolean isCommitted = store.settle();
            doubtful = null;
            health.succeeded();
            if (isCommitted) {
                finish(batch);
            } else {
                audit.retract();
                batch.fail(notDurable());
            }
            afterDoubtful.forEach(refused -> refused.fail(notDurable()));
            afterDoubtful.clear();
        } catch (IOException | RuntimeException | Error e) {
            OutOfMemory.endProcessIf(e);
            health.failed(e);
        }
    }

    /** Without writes in progress, nothing else would detect that the store works again. */
    private void probe() {
        health.begins();
        try {
            audit.probe();
            store.probe();
            health.succeeded();
        } catch (IOException | RuntimeException | Error e) {
            OutOfMemory.endProcessIf(e);
            health.failed(e);
        }
    }

    private void refuseRest() {
        for (Optional<NamespaceRegistry> woken = ready.poll(); woken != null; woken = ready.poll()) {
            woken.stream()
                    .flatMap(namespace -> namespace.take(Integer.MAX_VALUE).stream())
                    .forEach(pending -> pending.reply()
                            .completeExceptionally(Refusal.SHUTTING_DOWN.because("the gateway is shutting down")));
        }
    }

    @Override
    public void close() {
        isClosed = true;
        ready.add(Optional.empty()); // wakes the thread
        try {
            thread.join(LAST_BATCHES.toMillis());
            if (thread.isAlive()) {
                log.error("the store did not finish within {}; what waits for it is not committed", LAST_BATCHES);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
