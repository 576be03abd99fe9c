package io.rollcall.server.access.token;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.access.cert.CertificateInfo;
import io.rollcall.server.access.https.BoundedHttpClient;
import io.rollcall.server.access.limits.NamespaceBudget;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.threads.OutOfMemory;
import io.rollcall.tls.ServerTrust;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically fetches token signing keys from an HTTPS URL.
 *
 * <p>If the server is down or returns invalid content, the last valid keys stay active for a configured time. After
 * that time, and before the first successful fetch, callers receive {@link Refusal#KEYS_UNAVAILABLE}. A token with an
 * unknown {@code kid} triggers an early fetch, but at most once per {@link #MIN_EARLY_FETCH_INTERVAL}.
 *
 * <p>Three kinds of threads use this class. The scheduler thread only triggers fetches. Fetcher threads download the
 * keys and notify the listener, with at most one fetch in progress per URL. Event loop threads read the last valid
 * keys.
 */
public final class RemoteJwks implements KeySource {
    private static final Logger log = LoggerFactory.getLogger(RemoteJwks.class);

    static final Duration MIN_EARLY_FETCH_INTERVAL = Duration.ofSeconds(10);

    /**
     * The JWKS URL and the settings needed to read it.
     *
     * @param authorities the CAs that are trusted for the server's certificate, or empty to use the JVM's trust store
     * @param defaultRsaAlgorithm the algorithm for RSA keys that have no {@code alg} parameter
     */
    public record Endpoint(URI address, List<X509Certificate> authorities, String defaultRsaAlgorithm) {
        public Endpoint {
            authorities = List.copyOf(authorities);
        }
    }

    /** Returns the text of a key set. Blocks for a bounded time, and fails if the thread is interrupted. */
    @FunctionalInterface
    public interface Downloader {
        String download(URL address) throws IOException;

        static Downloader trusting(ServerTrust trust) {
            return address -> new BoundedHttpClient(trust, "jwks-ca").get(address, Map.of("Accept", "*/*"));
        }
    }

    private record Fetched(@Nullable String content, TokenKeys keys, long atNanos) {}

    /**
     * Receives the result of each fetch that completes after {@code activate()} and before {@code stop()}. The listener
     * is called on the thread that performs the fetch.
     */
    public interface Listener {
        /** Called when the fetched keys differ from the previous keys. The new keys are already active. */
        void changed(TokenKeys keys);

        /** Called after every successful fetch, whether or not the keys changed. */
        void fetched();

        /**
         * Called when a fetch has failed.
         *
         * @param message an error message that includes the URL
         */
        void failed(String message);
    }

    /**
     * @param refresh the interval between fetches
     * @param tolerance the maximum age of the keys, measured from the last successful fetch. If later fetches fail, the
     *     keys remain usable until they reach this age.
     */
    public record RefreshPolicy(Duration refresh, Duration tolerance) {}

    /**
     * The HTTP client, executors and clock that are used to fetch keys.
     *
     * @param scheduler triggers periodic fetches. The caller is responsible for shutting the scheduler down.
     * @param fetchers runs the fetches. It must be able to run a separate thread for each URL, so that one tenant's
     *     slow server does not delay the fetches of other tenants.
     * @param ticker a monotonic clock in nanoseconds that measures the age of the keys. The wall clock is not used
     *     because it may jump.
     */
    public record Dependencies(
            Downloader downloader, ScheduledExecutorService scheduler, Executor fetchers, Ticker ticker) {}

    private final NamespaceName namespace;
    private final Endpoint endpoint;
    private final List<CertificateInfo> authorities;
    private final URL address;
    private final KeySetReader reader;
    private final RefreshPolicy refreshPolicy;
    private final Dependencies dependencies;
    private final Listener listener;
    private final AtomicLong lastAttempt;
    /**
     * Counts calls to {@link #fetchSoon}. The count is reset to zero when a download finishes and no further download
     * has been requested. A nonzero value therefore means that a download is queued or running.
     */
    private final AtomicInteger pendingRequests = new AtomicInteger();

    private volatile @Nullable Fetched lastGood;
    private volatile @Nullable String lastError;
    private boolean isStopped; // guarded by this
    private @Nullable Thread downloading; // guarded by this
    private @Nullable NamespaceBudget budget; // guarded by this; null unless active
    private long chargedBytes; // guarded by this
    private @Nullable ScheduledFuture<?> schedule; // guarded by this

    /** @throws IllegalArgumentException if the address is not a valid URL */
    public RemoteJwks(
            NamespaceName namespace,
            Endpoint endpoint,
            RefreshPolicy refreshPolicy,
            Dependencies dependencies,
            Listener listener) {
        this.namespace = namespace;
        this.endpoint = endpoint;
        this.authorities =
                endpoint.authorities.stream().map(CertificateInfo::of).toList();
        this.address = url(endpoint.address);
        this.reader = new KeySetReader(endpoint.defaultRsaAlgorithm);
        this.refreshPolicy = refreshPolicy;
        this.dependencies = dependencies;
        this.listener = listener;
        this.lastAttempt = new AtomicLong(dependencies.ticker.read());
    }

    /** Fetches the JWKS now and then periodically, until {@link #stop} is called. Repeated calls have no effect. */
    public synchronized RemoteJwks start() {
        if (schedule == null) {
            long period = refreshPolicy.refresh.toMillis();
            schedule = dependencies.scheduler.scheduleAtFixedRate(this::fetchSoon, 0, period, TimeUnit.MILLISECONDS);
        }
        return this;
    }

    /**
     * Copies the keys from the key source that this one replaces, so that tokens can be verified until this source's
     * first fetch succeeds. If the copied keys came from a URL, they keep their original fetch time, so copying them
     * does not postpone their expiry.
     */
    public void inherit(KeySource replaced) {
        lastGood = replaced instanceof RemoteJwks remote
                ? Optional.ofNullable(remote.lastGood)
                        .map(old -> new Fetched(null, old.keys, old.atNanos))
                        .orElse(null)
                : new Fetched(null, replaced.keys().keys(), dependencies.ticker.read());
    }

    public Endpoint endpoint() {
        return endpoint;
    }

    /** Fetches the keys on the calling thread, and returns the error if that fails. */
    public Optional<String> probe() {
        fetch();
        return Optional.ofNullable(lastError);
    }

    /**
     * Marks this source as the one that the namespace uses. From now on, it notifies the listener of each fetch result,
     * and charges the memory of the fetched keys to {@code payer}, the namespace's memory budget.
     */
    public synchronized void activate(NamespaceBudget payer) {
        budget = payer;
    }

    /** Stops fetching, and cancels a running download. The listener is not notified after this method returns. */
    public synchronized void stop() {
        charge(0);
        budget = null;
        isStopped = true;
        if (downloading != null) {
            downloading.interrupt();
        }
        if (schedule != null) {
            schedule.cancel(false);
        }
    }

    /** Returns whether this source has the given configuration, so that a reload can keep using it. */
    public boolean matches(Endpoint other, RefreshPolicy otherPolicy) {
        return endpoint.equals(other) && refreshPolicy.equals(otherPolicy);
    }

    /** Returns the CAs in {@code jwks-ca}, or an empty list if that setting is not used. */
    public List<CertificateInfo> authorities() {
        return authorities;
    }

    private static URL url(URI address) {
        try {
            return address.toURL();
        } catch (MalformedURLException e) {
            throw new IllegalArgumentException("signing keys: " + address + " is not a valid HTTPS URL", e);
        }
    }

    @Override
    public Keys keys() {
        Fetched fetched = lastGood;
        long remainingNanos = fetched == null
                ? 0
                : refreshPolicy.tolerance.toNanos() - (dependencies.ticker.read() - fetched.atNanos);
        if (fetched == null || remainingNanos < 0) {
            throw Refusal.KEYS_UNAVAILABLE.because("the namespace's signing keys are not available; try again later");
        }
        return new Keys(fetched.keys, TimeUnit.NANOSECONDS.toMillis(remainingNanos));
    }

    /** Returns the error of the last completed fetch, or null if that fetch succeeded or no fetch has completed yet. */
    public @Nullable String lastError() {
        return lastError;
    }

    @Override
    public void onUnknownKey() {
        long last = lastAttempt.get();
        long now = dependencies.ticker.read();
        if (now - last > MIN_EARLY_FETCH_INTERVAL.toNanos() && lastAttempt.compareAndSet(last, now)) {
            fetchSoon();
        }
    }

    /**
     * Triggers a fetch without blocking. If a fetch is already in progress, a second fetch runs after it, because the
     * first may have downloaded the keys before this method was called.
     */
    public void fetchSoon() {
        if (pendingRequests.getAndIncrement() == 0) {
            try {
                dependencies.fetchers.execute(this::fetchWhileRequested);
            } catch (RejectedExecutionException shuttingDown) {
                pendingRequests.set(0);
            } catch (RuntimeException | Error e) {
                // The executor could not start a thread. Reset the counter so that the next call to this method tries
                // again.
                pendingRequests.set(0);
                failedUnexpectedly(e);
            }
        }
    }

    private void fetchWhileRequested() {
        int handled;
        do {
            handled = pendingRequests.get();
            fetch();
        } while (!pendingRequests.compareAndSet(handled, 0));
    }

    private void fetch() {
        long startNanos = dependencies.ticker.read();
        lastAttempt.set(startNanos);
        try {
            String content = download();
            Fetched previous = lastGood;
            TokenKeys keys = previous != null && content.equals(previous.content)
                    ? previous.keys
                    : reader.parse("signing keys at " + address, content);
            charge(NamespaceBudget.PARSED_FACTOR * content.length());
            lastGood = new Fetched(content, keys, startNanos);
            lastError = null;
            notifyListener(Listener::fetched);
            // Compare the parsed keys and not the response text, because some servers return the same keys in a
            // different order each time.
            if (previous == null || !previous.keys.isSameAs(keys)) {
                notifyListener(target -> target.changed(keys));
            }
        } catch (IOException e) {
            failed("signing keys at " + address + " could not be fetched (" + e.getMessage() + ")");
        } catch (IllegalArgumentException e) {
            failed(String.valueOf(e.getMessage()));
        } catch (RuntimeException | Error e) {
            failedUnexpectedly(e); // Catch everything: an uncaught error would stop all future fetches.
        }
    }

    /**
     * Charges the memory of newly fetched keys to the namespace's budget, and releases the charge for the previous
     * keys. The keys from the first fetch are accepted even if the budget has no room, because the gateway may have
     * just restarted, and must not refuse keys that it was using before.
     *
     * @throws IllegalArgumentException if the keys from a later fetch do not fit into the budget
     */
    private synchronized void charge(long bytes) {
        if (budget == null) {
            return;
        }
        if (chargedBytes == 0) {
            budget.addRecords(bytes);
        } else if (!budget.tryAddRecords(bytes - chargedBytes)) {
            throw new IllegalArgumentException("signing keys at " + address + ": " + NamespaceBudget.NO_ROOM);
        }
        chargedBytes = bytes;
    }

    private String download() throws IOException {
        synchronized (this) {
            if (isStopped) {
                throw new InterruptedIOException("canceled");
            }
            downloading = Thread.currentThread();
        }
        try {
            return dependencies.downloader.download(address);
        } finally {
            synchronized (this) {
                downloading = null;
            }
        }
    }

    /**
     * Logs an unexpected error and reports it as a failed fetch. The process exits if the heap is exhausted, but
     * running out of threads or direct memory only fails this fetch.
     */
    private void failedUnexpectedly(Throwable error) {
        OutOfMemory.exitOrRefuse(error);
        log.atError()
                .addKeyValue("namespace", namespace)
                .setCause(error)
                .log("signing keys at {} could not be loaded", address);
        failed("signing keys at " + address + " could not be loaded (" + error + ")");
    }

    private void failed(String message) {
        lastError = message;
        notifyListener(target -> target.failed(message));
    }

    private synchronized void notifyListener(Consumer<Listener> event) {
        if (budget != null) {
            event.accept(listener);
        }
    }
}
