package io.rollcall.server.access.https;

import io.rollcall.server.access.https.limits.FairExecutor;
import io.rollcall.server.access.https.limits.FairPool;
import io.rollcall.server.access.https.limits.FairPool.Permit;
import io.rollcall.server.access.https.limits.LimitExceededException;
import io.rollcall.server.access.https.limits.Requester;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Limits the requests, threads and response memory of each user and each tenant (I4). The limits leave room for a
 * browser with 50 tabs of the console, each of which has an event stream and a request for updated content open.
 * Thread-safe.
 *
 * <p>Health probes bypass these limits. A thread is always free for them, because the server's thread pool has more
 * threads than all other requests together may use.
 */
final class RequestLimiter {
    private static final int THREADS_PER_TENANT = 6;
    private static final int TENANT_THREADS = 32;

    /**
     * The number of threads for requests without credentials. A sign-in blocks one of these threads while it waits for
     * a password check or for the OIDC provider. The number of waiting sign-ins is limited, and this value is higher
     * than that limit, so some threads always remain for other requests.
     */
    private static final int ANONYMOUS_THREADS = 68;

    private static final int THREADS_PER_NETWORK = ANONYMOUS_THREADS / 2;

    /**
     * The maximum number of threads that run request handlers. It is the sum of the threads for tenants, for requests
     * without credentials, for administrators and for metrics scrapers. Each of the last two groups gets
     * {@link #THREADS_PER_TENANT} threads.
     */
    static final int MAX_THREADS = TENANT_THREADS + 2 * THREADS_PER_TENANT + ANONYMOUS_THREADS;

    private static final long MIB = 1 << 20;

    private final FairPool requests = new FairPool("open requests", 150, 300, 1_500);
    private final FairPool buffers = new FairPool("unread responses", 8 * MIB, 16 * MIB, 64 * MIB);

    /**
     * Limits the memory that streamed responses (downloads) hold. This pool is separate from {@link #buffers}, which
     * limits ordinary responses, so that a user can still load pages during a large download.
     */
    private final FairPool downloads = new FairPool("downloads", 16 * MIB, 32 * MIB, 128 * MIB);

    private final FairExecutor authenticatedThreads;
    private final FairExecutor anonymousThreads;

    RequestLimiter(Executor executor) {
        authenticatedThreads =
                new FairExecutor(new FairPool("threads", 3, THREADS_PER_TENANT, TENANT_THREADS), executor);
        anonymousThreads = new FairExecutor(
                new FairPool("threads", THREADS_PER_NETWORK, THREADS_PER_NETWORK, ANONYMOUS_THREADS), executor);
    }

    /**
     * Counts a request against its caller's limit on open requests, until the returned permit is closed.
     * Unauthenticated requests are not counted here, because {@link ConnectionLimiter} limits them.
     *
     * @throws LimitExceededException if the caller has too many open requests
     */
    Permit open(Requester caller) {
        return caller.isAuthenticated() ? requests.acquire(caller, 1) : Permit.NONE;
    }

    /**
     * Runs a task as soon as the caller is below its limit on threads. Clients without credentials are limited per
     * network, and their networks are served in rotation. The queue needs no limit of its own, because each waiting
     * task belongs to an open request, and open requests are limited.
     *
     * @return an action that removes the task from the queue. The action returns false if the task has already started.
     */
    BooleanSupplier execute(Exchange exchange, Runnable task) {
        Requester caller = exchange.caller();
        if (caller.equals(Requester.PROBE)) {
            task.run();
            return () -> false;
        }
        if (caller.isAuthenticated()) {
            return enqueue(authenticatedThreads, caller, task);
        }
        Requester network =
                ClientNetwork.caller(exchange.request().getConnectionMetaData().getRemoteSocketAddress());
        return enqueue(anonymousThreads, network, task);
    }

    private static BooleanSupplier enqueue(FairExecutor threads, Requester caller, Runnable task) {
        threads.execute(caller, task);
        return () -> threads.cancel(caller, task);
    }

    /**
     * Checks that the caller is below its memory limit for responses that it has not read yet. Call this method before
     * the request's handler runs. Afterward, the request has taken effect, and it is too late to refuse it.
     *
     * @throws LimitExceededException if the caller's unread responses use too much memory
     */
    void requireBufferSpace(Requester caller) {
        buffers.requireCapacity(caller);
    }

    /**
     * Counts a buffered response against the caller's limit on unread responses, until the returned permit is closed.
     */
    Permit buffer(Requester caller, long bytes) {
        return caller.isAuthenticated() ? buffers.charge(caller, bytes) : Permit.NONE;
    }

    /**
     * Counts the memory of a {@link StreamedBody} against the caller's limit on downloads, until the returned permit is
     * closed.
     *
     * @throws LimitExceededException if the caller's other downloads already hold too much memory
     */
    Permit download(Requester caller, long bytes) {
        return downloads.acquire(caller, bytes);
    }
}
