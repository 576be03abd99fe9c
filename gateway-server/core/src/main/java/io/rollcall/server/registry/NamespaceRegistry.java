package io.rollcall.server.registry;

import io.rollcall.server.failure.Refusal;
import io.rollcall.server.failure.RefusedException;
import io.rollcall.server.identity.CallIdentity;
import io.rollcall.server.namespace.NamespaceName;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The registry of one namespace: its state for readers, and the queue of commands for the writer.
 *
 * <p>Two namespaces and three nodes, as {@link NamespaceState} shows them:
 *
 * <pre>
 *   alpha   state: revision 7, nodes 1 → active, 2 → failed       waiting: [register 2]
 *   beta    state: revision 1, nodes 9 → active                   waiting: []
 * </pre>
 *
 * <p>Threads: any thread reads {@link #state()} and {@link #submit submits}; only the writer takes from the queue and
 * {@link #publish publishes}. Readers never wait, and see only committed state (D2).
 */
public final class NamespaceRegistry {
    /** Limit of a namespace's waiting commands: while the disk hangs, callers leave but their commands stay. */
    static final long MOST_WAITING_BYTES = 32 << 20;

    private static final int PENDING_BYTES = 256;
    private static final Duration RETRY_WHEN_FULL = Duration.ofSeconds(10);
    private static final Duration RETRY_ELSEWHERE = Duration.ofSeconds(1);

    /** How long a caller waits for a revision that another gateway has told it of. */
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(3);

    private final NamespaceName name;
    private final Consumer<NamespaceRegistry> wake;
    private final ConcurrentLinkedQueue<Pending<?>> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicBoolean isReady = new AtomicBoolean();
    /** Whether the writer has taken commands that it has not answered yet. */
    private volatile boolean isDeciding;

    /** By which this gateway decides; null: another one does. */
    private volatile @Nullable Tenure tenure;

    private volatile NamespaceState state;
    private final Queue<Awaited> awaited = new ConcurrentLinkedQueue<>();

    NamespaceRegistry(NamespaceName name, NamespaceState state, Consumer<NamespaceRegistry> wake) {
        this.name = name;
        this.state = state;
        this.wake = wake;
    }

    /** A waiting command with its caller and its future reply. */
    record Pending<R>(CallIdentity identity, Command<R> command, CompletableFuture<R> reply) {
        int heldBytes() {
            return PENDING_BYTES + command.heldBytes();
        }
    }

    /** A caller that waits for a revision. */
    private record Awaited(long revision, CompletableFuture<NamespaceState> state) {}

    public NamespaceName name() {
        return name;
    }

    /** Returns whether this gateway decides, and not another one that shares the store. */
    public boolean isDecidedHere() {
        return tenure != null;
    }

    /** @param by null: another gateway decides */
    void decideBy(@Nullable Tenure by) {
        tenure = by;
    }

    /** Returns the refusal of a caller who needs the gateway that decides. */
    public static RefusedException decidedElsewhere() {
        return Refusal.STANDBY
                .because("another gateway decides at the moment; call that one, or this one again soon")
                .retryAfter(RETRY_ELSEWHERE);
    }

    /** Returns the committed state: a consistent snapshot. */
    public NamespaceState state() {
        return state;
    }

    /**
     * Returns a state that is at least as new as one that the caller has seen: this gateway may be behind the one that told
     * it.
     *
     * @param revision of this registry; awaited for 3 s, unless no other gateway can have told of it
     * @return fails with a {@link RefusedException} if it does not come
     */
    public CompletableFuture<NamespaceState> stateFrom(long revision) {
        Tenure by = tenure;
        boolean isNewest = state.revision() >= revision || (by != null && by.knowsNewest());
        return isNewest ? CompletableFuture.completedFuture(state) : await(revision);
    }

    private CompletableFuture<NamespaceState> await(long revision) {
        Awaited caller = new Awaited(revision, new CompletableFuture<>());
        awaited.add(caller);
        answerAwaited(); // it may have come meanwhile
        return caller.state()
                .orTimeout(LONGEST_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((reached, failure) -> awaited.remove(caller))
                .exceptionallyCompose(late -> CompletableFuture.failedFuture(Refusal.STANDBY
                        .because("revision " + revision + " has not reached this gateway yet; try again")
                        .retryAfter(RETRY_ELSEWHERE)));
    }

    /** Answers the callers who waited for this state. Called once the listeners know it, too. */
    void answerAwaited() {
        NamespaceState present = state;
        for (Awaited caller : awaited) {
            if (present.revision() >= caller.revision()) {
                caller.state().complete(present);
            }
        }
    }

    /** {@link #submit(CallIdentity, Command) Submits} a command of the gateway itself. */
    public <R> CompletableFuture<R> submit(Command<R> command) {
        return submit(CallIdentity.GATEWAY, command);
    }

    /**
     * Hands a command to the writer, unless it repeats what is committed and changes nothing, and none waits that may
     * change it.
     *
     * @param identity the caller, for the audit log; permissions are already checked
     * @return completes on the writer's thread once the change is durable and visible, or exceptionally with a
     *     {@link io.rollcall.server.failure.RefusedException}; already complete if nothing is to be changed
     */
    public <R> CompletableFuture<R> submit(CallIdentity identity, Command<R> command) {
        if (tenure == null) {
            return CompletableFuture.failedFuture(decidedElsewhere());
        }
        Optional<R> known = isDeciding || !waiting.isEmpty() ? Optional.empty() : repeated(command, state);
        CompletableFuture<R> reply = new CompletableFuture<>();
        if (known.isPresent()) {
            onceConfirmed(() -> reply.complete(known.get()), reply::completeExceptionally);
            return reply;
        }
        Pending<R> pending = new Pending<>(identity, command, reply);
        int bytes = pending.heldBytes();
        if (waitingBytes.addAndGet(bytes) > MOST_WAITING_BYTES && !identity.equals(CallIdentity.GATEWAY)) {
            waitingBytes.addAndGet(-bytes);
            return CompletableFuture.failedFuture(Refusal.RATE_EXCEEDED
                    .because("changes: more of this namespace wait to be decided than may; try again later")
                    .retryAfter(RETRY_WHEN_FULL));
        }
        waiting.add(pending);
        wakeOnce();
        return reply;
    }

    /**
     * Gives an answer that no commit has proven: another gateway may have taken over and changed what it rests on. Does so at
     * once where none can.
     *
     * @param refuse takes the refusal if another one has
     */
    void onceConfirmed(Runnable answer, Consumer<Throwable> refuse) {
        Tenure by = tenure;
        if (by == null) {
            refuse.accept(decidedElsewhere());
        } else if (by.knowsNewest()) {
            answer.run();
        } else {
            var unused = by.confirm().whenComplete((confirmed, failure) -> {
                if (failure == null) {
                    answer.run();
                } else {
                    refuse.accept(failure);
                }
            });
        }
    }

    /** Returns the reply to a command that changes nothing; the writer decides any other, and refuses what is refused. */
    private static <R> Optional<R> repeated(Command<R> command, NamespaceState committed) {
        if (!command.isRepeatedIn(committed)) {
            return Optional.empty();
        }
        Draft draft = new Draft(committed);
        try {
            return Optional.of(command.decide(draft))
                    .filter(reply -> draft.entries().isEmpty());
        } catch (RefusedException e) {
            return Optional.empty();
        }
    }

    /** Takes up to {@code most} commands, and requests another turn if more are waiting. */
    ArrayDeque<Pending<?>> take(int most) {
        isReady.set(false);
        isDeciding = true; // before the queue is shorter: at no moment does a command look decided that is not
        ArrayDeque<Pending<?>> taken = new ArrayDeque<>();
        for (Pending<?> next = waiting.poll(); next != null; next = waiting.poll()) {
            taken.add(next);
            waitingBytes.addAndGet(-next.heldBytes());
            if (taken.size() == most) {
                break;
            }
        }
        if (!waiting.isEmpty()) {
            wakeOnce();
        }
        return taken;
    }

    /** Called when all that was taken has its answer. */
    void decided() {
        isDeciding = false;
    }

    void publish(NamespaceState committed) {
        state = committed;
    }

    private void wakeOnce() {
        if (isReady.compareAndSet(false, true)) {
            wake.accept(this);
        }
    }
}
