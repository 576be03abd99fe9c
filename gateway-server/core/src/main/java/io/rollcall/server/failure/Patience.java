package io.rollcall.server.failure;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Asks again for a while where no gateway decides at the moment ({@link Refusal#STANDBY}), instead of refusing callers who
 * would all come back at once. Thread-safe.
 */
public final class Patience {
    /** That of a gateway which cannot ask another one: only one question. */
    public static final Patience NONE = new Patience(Duration.ZERO, System::nanoTime, (question, pause) -> {});

    private static final Duration SHORTEST_PAUSE = Duration.ofMillis(50);

    /** All who wait ask 10,000 times a second at most, or one namespace's calls would take the workers of all. */
    private static final Duration PAUSE_FOR_EACH = Duration.ofNanos(100_000);

    private final Duration longest;
    private final LongSupplier nanos;
    private final Later later;
    private final AtomicInteger waiting = new AtomicInteger();

    /** Asks after a pause, on another thread. */
    @FunctionalInterface
    interface Later {
        void run(Runnable question, Duration pause);
    }

    Patience(Duration longest, LongSupplier nanos, Later later) {
        this.longest = longest;
        this.nanos = nanos;
        this.later = later;
    }

    /**
     * @param longest the time from the first question to the last
     * @param nanos the monotonic clock
     * @param timer its tasks return at once
     * @param workers ask again
     */
    public static Patience of(Duration longest, LongSupplier nanos, ScheduledExecutorService timer, Executor workers) {
        return new Patience(longest, nanos, (question, pause) -> {
            var unused = timer.schedule(() -> workers.execute(question), pause.toNanos(), TimeUnit.NANOSECONDS);
        });
    }

    /** Returns when a call that begins now is refused at the latest. */
    public long end() {
        return nanos.getAsLong() + longest.toNanos();
    }

    /**
     * Asks again after a pause, if that may help.
     *
     * @param why the refusal
     * @param end as {@link #end} returned it for the first question
     * @return false: the caller is to be told
     */
    public boolean askAgain(Throwable why, long end, Runnable question) {
        Duration pause = SHORTEST_PAUSE.plus(PAUSE_FOR_EACH.multipliedBy(waiting.get()));
        if (!isStandby(why) || nanos.getAsLong() + pause.toNanos() - end > 0) {
            return false;
        }
        waiting.incrementAndGet();
        later.run(
                () -> {
                    waiting.decrementAndGet();
                    question.run();
                },
                pause);
        return true;
    }

    /** Asks until there is another answer than {@link Refusal#STANDBY}, or the time is over. */
    public <T> CompletableFuture<T> ask(Supplier<CompletableFuture<T>> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        ask(question, end(), answer);
        return answer;
    }

    private <T> void ask(Supplier<CompletableFuture<T>> question, long end, CompletableFuture<T> answer) {
        var unused = question.get().whenComplete((found, failure) -> {
            if (failure == null) {
                answer.complete(found);
            } else if (!askAgain(failure, end, () -> ask(question, end, answer))) {
                answer.completeExceptionally(failure);
            }
        });
    }

    private static boolean isStandby(Throwable why) {
        Throwable cause = why instanceof RefusedException || why.getCause() == null ? why : why.getCause();
        return cause instanceof RefusedException refused && refused.refusal() == Refusal.STANDBY;
    }
}
