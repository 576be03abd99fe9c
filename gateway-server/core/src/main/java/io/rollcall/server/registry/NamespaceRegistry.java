package io.rollcall.server.registry;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.NamespaceName;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The registry of one namespace. It holds the committed state, and the queue of commands that are waiting for the
 * writer thread.
 *
 * <p>For example, a gateway with the namespaces alpha and beta has two instances (see {@link NamespaceState}):
 *
 * <pre>
 *   namespace   committed state                            queued commands
 *   alpha       revision 7, node 1 active, node 2 failed   register node 2
 *   beta        revision 1, node 9 active                  none
 * </pre>
 *
 * <p>Any thread may read the {@link #state()} and {@link #submit submit} commands. Only the writer dequeues commands
 * and {@link #publish publishes} new states. Readers never block and see only committed state (D2).
 */
public final class NamespaceRegistry {
    /**
     * The maximum total size of a namespace's queued commands. The limit is needed because, if the disk hangs, commands
     * stay queued even after their callers have timed out.
     */
    static final long MAX_QUEUED_BYTES = 32 << 20;

    private static final int PENDING_BYTES = 256;
    private static final Duration RETRY_WHEN_FULL = Duration.ofSeconds(10);
    private static final Duration RETRY_WHEN_NOT_OWNER = Duration.ofSeconds(1);

    private final NamespaceName name;
    private final Consumer<NamespaceRegistry> wake;
    private final ConcurrentLinkedQueue<Pending<?>> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    /** Whether the writer has dequeued commands that it has not completed yet. */
    private volatile boolean hasCommandsInProgress;

    /** This gateway's ownership of the namespace, or null if this gateway is not the owner. */
    private volatile @Nullable Ownership ownership;

    private volatile Suspension suspension = Suspension.NONE;

    private volatile NamespaceState state;
    private volatile NamespaceRuntime runtime = new NamespaceRuntime();
    private final ReadBarrier barrier;

    NamespaceRegistry(
            NamespaceName name, NamespaceState state, Consumer<NamespaceRegistry> wake, ReadBarrier.Timeout timeout) {
        this.name = name;
        this.state = state;
        this.wake = wake;
        this.barrier = new ReadBarrier(this, state.revision(), timeout);
    }

    /** Why the writer refuses every command except {@link EraseNamespace}, if it does. */
    enum Suspension {
        NONE,
        DAMAGED,
        /** Takes precedence over damage, so that the nodes of a deleted namespace stop. */
        DELETING
    }

    /** A queued command with its caller and the future for its reply. */
    record Pending<R>(CallIdentity identity, Command<R> command, CompletableFuture<R> reply) {
        int estimatedBytes() {
            return PENDING_BYTES + command.estimatedBytes();
        }
    }

    public NamespaceName name() {
        return name;
    }

    public NamespaceRuntime runtime() {
        return runtime;
    }

    void dropRuntime() {
        runtime = new NamespaceRuntime();
    }

    /**
     * Returns whether this gateway owns the namespace. If not, this gateway is a standby and cannot change the
     * namespace. The owner is then another gateway that shares the same store.
     */
    public boolean isOwner() {
        return ownership != null;
    }

    /** @param newOwnership this gateway's ownership, or null if this gateway is no longer the owner */
    void setOwnership(@Nullable Ownership newOwnership) {
        ownership = newOwnership;
    }

    Suspension suspension() {
        return suspension;
    }

    boolean isSuspended() {
        return suspension != Suspension.NONE;
    }

    void setSuspension(Suspension latest) {
        suspension = latest;
    }

    /** Returns the error with which a standby refuses a request that only the namespace's owner can handle. */
    public static RefusedException notOwner() {
        return Refusal.NOT_OWNER
                .because("this gateway does not currently own the namespace; send the request to the gateway"
                        + " that owns it, or retry shortly")
                .retryAfter(RETRY_WHEN_NOT_OWNER);
    }

    /**
     * Returns a consistent snapshot of the committed state. To answer a client's read, get the state from the
     * {@link #barrier} instead, because this snapshot may be older than what the client has already seen.
     */
    public NamespaceState state() {
        return state;
    }

    /**
     * Returns the barrier through which clients read this namespace. It delays or refuses a read while this gateway
     * lacks a change that the read must include (R1).
     */
    public ReadBarrier barrier() {
        return barrier;
    }

    /**
     * Returns whether this gateway's state of the namespace is certain to be at least as new as any other gateway's.
     */
    boolean hasLatestState() {
        Ownership currentOwnership = ownership;
        return currentOwnership != null && currentOwnership.hasLatestState();
    }

    /** {@link #submit(CallIdentity, Command) Submits} an internal command on behalf of the gateway. */
    public <R> CompletableFuture<R> submit(Command<R> command) {
        return submit(CallIdentity.GATEWAY, command);
    }

    /**
     * Queues a command for the writer thread. As an optimization, a retry that changes nothing is answered immediately
     * instead of being queued. This shortcut applies only if no other command is queued or running, because another
     * command could affect the result.
     *
     * @param identity the caller, for the audit log. The caller's permissions must already have been checked
     * @return a future that completes on the writer thread once the change is durable and visible, or fails with a
     *     {@link io.rollcall.server.base.error.RefusedException}. The future may already be complete if the command
     *     changes nothing
     */
    public <R> CompletableFuture<R> submit(CallIdentity identity, Command<R> command) {
        if (ownership == null) {
            return CompletableFuture.failedFuture(notOwner());
        }
        Optional<R> retryReply =
                hasCommandsInProgress || !queue.isEmpty() ? Optional.empty() : replyToRetry(command, state);
        CompletableFuture<R> reply = new CompletableFuture<>();
        if (retryReply.isPresent()) {
            replyIfStillOwner(() -> reply.complete(retryReply.get()), reply::completeExceptionally);
            return reply;
        }
        Pending<R> pending = new Pending<>(identity, command, reply);
        int bytes = pending.estimatedBytes();
        if (queuedBytes.addAndGet(bytes) > MAX_QUEUED_BYTES && !identity.equals(CallIdentity.GATEWAY)) {
            queuedBytes.addAndGet(-bytes);
            return CompletableFuture.failedFuture(Refusal.RATE_EXCEEDED
                    .because("too many changes are queued for this namespace; try again later")
                    .retryAfter(RETRY_WHEN_FULL));
        }
        queue.add(pending);
        wakeOnce();
        return reply;
    }

    /**
     * Sends the reply to a command that committed nothing, after confirming that this gateway still owns the namespace.
     * The confirmation is needed because another gateway might have taken over and changed the state on which the reply
     * is based. The confirmation is skipped if no other gateway can have a newer state.
     *
     * @param refuse receives the error if this gateway is no longer the owner. In that case, {@code responder} is not
     *     run
     */
    void replyIfStillOwner(Runnable responder, Consumer<Throwable> refuse) {
        Ownership currentOwnership = ownership;
        if (currentOwnership == null) {
            refuse.accept(notOwner());
        } else if (currentOwnership.hasLatestState()) {
            responder.run();
        } else {
            currentOwnership.confirm().whenComplete((_, failure) -> {
                if (failure == null) {
                    responder.run();
                } else {
                    refuse.accept(failure);
                }
            });
        }
    }

    /**
     * If the command is a retry that changes nothing, returns the command's reply. Returns empty if the command is not
     * a retry, would change something, or would be refused. Such a command must go to the writer thread.
     */
    private static <R> Optional<R> replyToRetry(Command<R> command, NamespaceState committed) {
        if (!command.isAlreadyAppliedTo(committed)) {
            return Optional.empty();
        }
        Draft draft = new Draft(committed);
        try {
            return Optional.of(command.decide(draft))
                    .filter(_ -> draft.entries().isEmpty());
        } catch (RefusedException _) {
            return Optional.empty();
        }
    }

    /**
     * Dequeues up to {@code max} commands. If more commands remain, schedules this namespace to be processed by the
     * writer thread again.
     */
    ArrayDeque<Pending<?>> dequeue(int max) {
        isScheduled.set(false);
        hasCommandsInProgress = true; // Set before dequeuing, so that submit() never overlooks a command in progress.
        ArrayDeque<Pending<?>> taken = new ArrayDeque<>();
        for (Pending<?> next = queue.poll(); next != null; next = queue.poll()) {
            taken.add(next);
            queuedBytes.addAndGet(-next.estimatedBytes());
            if (taken.size() == max) {
                break;
            }
        }
        if (!queue.isEmpty()) {
            wakeOnce();
        }
        return taken;
    }

    /** Called when the writer has finished processing all dequeued commands. */
    void finishTurn() {
        hasCommandsInProgress = false;
    }

    void publish(NamespaceState committed) {
        state = committed;
    }

    private void wakeOnce() {
        if (isScheduled.compareAndSet(false, true)) {
            wake.accept(this);
        }
    }
}
