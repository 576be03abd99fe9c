package io.rollcall.server.store.audit;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.rollcall.server.base.threads.CatchAll;
import io.rollcall.server.registry.AuditSink;
import io.rollcall.server.registry.CommandOutcome;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Writes to the audit log on another thread, and waits only for a limited time, so that a hanging disk causes an error
 * instead of blocking the caller. The caller is the registry's writer thread. In a gateway cluster, that thread must
 * not stay blocked, because it also hands over slots to other gateways and applies their commits.
 *
 * <p>A write that has timed out cannot be canceled. Until it completes, further writes fail immediately. If it
 * completes later, it logs registry changes that the caller never committed, because the caller received an error. This
 * class therefore appends a {@code not-committed} record after such a write.
 *
 * <p>Used only by the registry's writer thread.
 */
public final class TimeLimitedAuditSink implements AuditSink {
    private final AuditSink delegate;
    private final Executor disk;
    private final Duration timeout;
    private final Consumer<IOException> onTimeout;
    private CompletableFuture<?> lastWrite = CompletableFuture.completedFuture(null);

    /** @param disk runs the writes one at a time, in order */
    public TimeLimitedAuditSink(AuditSink delegate, Executor disk, Duration timeout, Consumer<IOException> onTimeout) {
        this.delegate = delegate;
        this.disk = disk;
        this.timeout = timeout;
        this.onTimeout = onTimeout;
    }

    @Override
    public void recordIntent(List<CommandOutcome> outcomes) throws IOException {
        requireIdle();
        if (!completesInTime(() -> delegate.recordIntent(outcomes))) {
            start(delegate::retract);
            throw timedOut(timeout);
        }
    }

    @Override
    public void retract() {
        try {
            completesInTime(delegate::retract); // after a timeout, the retraction is written later
        } catch (IOException e) {
            throw new AssertionError("retract() throws no checked exception", e);
        }
    }

    @Override
    public void recordRefusal(CommandOutcome outcome) {
        delegate.recordRefusal(outcome);
    }

    @Override
    public void probe() throws IOException {
        requireIdle();
        if (!completesInTime(delegate::probe)) {
            throw timedOut(timeout);
        }
    }

    private void requireIdle() throws IOException {
        if (!lastWrite.isDone()) {
            throw timedOut(timeout);
        }
    }

    /**
     * Starts the write, and returns whether it completed within the timeout. If the write fails within that time, this
     * method throws the write's exception.
     */
    private boolean completesInTime(CatchAll.Task write) throws IOException {
        Optional<Throwable> failure;
        try {
            failure = Objects.requireNonNull(Uninterruptibles.getUninterruptibly(start(write), timeout));
        } catch (TimeoutException _) {
            onTimeout.accept(timedOut(timeout));
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
        if (failure.isPresent()) {
            Throwables.throwIfUnchecked(failure.get());
            throw (IOException) failure.get();
        }
        return true;
    }

    private CompletableFuture<Optional<Throwable>> start(CatchAll.Task write) {
        CompletableFuture<Optional<Throwable>> failure =
                CompletableFuture.supplyAsync(() -> CatchAll.failureOf(write), disk);
        lastWrite = failure;
        return failure;
    }

    static IOException timedOut(Duration timeout) {
        return new IOException("a write to the audit log has not completed within " + timeout.toSeconds()
                + " s; check the disk that holds the data directory");
    }
}
