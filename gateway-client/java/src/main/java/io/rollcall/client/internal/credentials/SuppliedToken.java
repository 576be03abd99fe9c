package io.rollcall.client.internal.credentials;

import io.rollcall.client.CredentialsException;
import io.rollcall.client.internal.concurrent.SharedThreads;
import io.rollcall.client.internal.credentials.BearerToken.Header;
import io.rollcall.text.InputText;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a token from the application's supplier current. The supplier is asked again when half of the token's remaining
 * lifetime has passed, so one that caches its token until shortly before the expiry works too. It runs on a worker
 * thread, one call at a time, and no call to the gateway waits for it. Thread-safe.
 */
public final class SuppliedToken implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SuppliedToken.class);
    private static final Path SOURCE = Path.of("the supplied token");
    private static final Duration MIN_DELAY = Duration.ofSeconds(1);

    /** The delay while the token is expired or refused, which protects the issuer from a client that cannot work. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private final Callable<String> supplier;
    private volatile Header header;

    // The following fields are guarded by this.
    private long changes;
    private long fetchedAtNanos = System.nanoTime();
    private @Nullable Future<?> timer;
    private @Nullable Future<?> fetch;
    private boolean hasFailed;
    private boolean isOpen;

    /**
     * Obtains the first token on the calling thread.
     *
     * @throws CredentialsException if the supplier fails, or returns no token
     */
    public SuppliedToken(Callable<String> supplier) {
        this.supplier = supplier;
        this.header = obtain();
    }

    /** Starts to replace the token in the background, until {@link #close}. */
    public synchronized void start() {
        isOpen = true;
        schedule(delay());
    }

    public BearerToken bearer() {
        return new BearerToken(SOURCE, () -> header, this::onRefused);
    }

    /** Returns a value that changes with the token. */
    public synchronized String stamp() {
        return String.valueOf(changes);
    }

    /** The issuer may have replaced its key, or a suspension of this machine may have delayed the timer. */
    private synchronized void onRefused() {
        if (fetch == null) {
            schedule(RETRY_DELAY.minusNanos(System.nanoTime() - fetchedAtNanos));
        }
    }

    private Duration delay() {
        Instant now = Instant.now();
        return header.validity()
                .filter(token -> now.isBefore(token.expiresAt()))
                // If this machine's clock is behind, no more than the token's whole lifetime can remain.
                .map(token -> Duration.between(Collections.max(List.of(now, token.notBefore())), token.expiresAt()))
                .map(left -> Collections.max(List.of(MIN_DELAY, left.dividedBy(2))))
                .orElse(RETRY_DELAY);
    }

    private synchronized void schedule(Duration delay) {
        if (timer != null) {
            timer.cancel(false);
        }
        if (isOpen) {
            timer = SharedThreads.INSTANCE.schedule(this::startFetch, TimeUnit.NANOSECONDS.convert(delay));
        }
    }

    private synchronized void startFetch() {
        if (isOpen && fetch == null) {
            FutureTask<?> task = new FutureTask<>(this::refresh, true);
            fetch = task;
            SharedThreads.INSTANCE.execute(task);
        }
    }

    private void refresh() {
        try {
            finish(obtain(), null);
        } catch (CredentialsException | Error e) {
            finish(header, e);
        }
    }

    private synchronized void finish(Header latest, @Nullable Throwable failure) {
        if (failure != null && !hasFailed && isOpen) {
            log.warn("Cannot obtain a new token; keeping the previous one, and retrying", failure);
        }
        hasFailed = failure != null;
        if (!latest.value().equals(header.value())) {
            header = latest;
            changes++;
        }
        fetch = null;
        fetchedAtNanos = System.nanoTime();
        schedule(hasFailed ? Collections.min(List.of(delay(), RETRY_DELAY)) : delay());
    }

    private Header obtain() {
        String token;
        try {
            token = supplier.call();
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new CredentialsException("the token supplier has failed: " + e, e);
        }
        return BearerToken.parse(InputText.unquote(Objects.toString(token, "")), SOURCE);
    }

    /** Stops asking the supplier, and interrupts a call in progress. */
    @Override
    public synchronized void close() {
        isOpen = false;
        if (timer != null) {
            timer.cancel(false);
        }
        if (fetch != null) {
            fetch.cancel(true);
        }
    }
}
