package io.rollcall.client.internal.connection;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;

/**
 * Runs tasks whose calls to the gateway may outlast their client, and keeps the credentials renewed until the client is
 * closed and the last task has ended. Thread-safe: mutable state is guarded by {@code this}.
 *
 * <p>Each task has a daemon thread of its own, because closing the last client waits for the shared threads. Each call
 * has connections of its own, so that no network thread runs between two calls. Such a thread would delay the JVM's
 * exit.
 */
public final class BackgroundCalls {
    private final ChannelPool clientPool;
    private final CredentialSource credentials;

    private int tasks;
    private boolean isClientClosed;

    public BackgroundCalls(ChannelPool clientPool, CredentialSource credentials) {
        this.clientPool = clientPool;
        this.credentials = credentials;
    }

    /** Runs the task on a new thread. Throws an {@link OutOfMemoryError} if no thread can be created. */
    public synchronized void start(String threadName, Runnable task) {
        Thread.ofPlatform()
                .name(threadName)
                .daemon()
                .inheritInheritableThreadLocals(false)
                .start(() -> {
                    try {
                        task.run();
                    } finally {
                        onTaskEnded();
                    }
                });
        tasks++;
    }

    /** Makes a call with the default deadline, since the client's own may be too short for a new connection. */
    public <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request) {
        try (ChannelPool pool = clientPool.withSameSettings()) {
            return new RetryingCalls(pool, CallLimits.DEFAULT).call(method, request);
        }
    }

    /** Returns whether the client was closed and its credentials were deleted, so that a task must give up. */
    public boolean areCredentialsGone() {
        synchronized (this) {
            if (!isClientClosed) {
                return false;
            }
        }
        return !credentials.exists().getAsBoolean();
    }

    /** Notes that the client itself no longer needs the credentials. */
    public void onClientClosed() {
        synchronized (this) {
            isClientClosed = true;
        }
        stopRenewalsIfUnused();
    }

    private void onTaskEnded() {
        synchronized (this) {
            tasks--;
        }
        stopRenewalsIfUnused();
    }

    private void stopRenewalsIfUnused() {
        synchronized (this) {
            if (!isClientClosed || tasks > 0) {
                return;
            }
        }
        credentials.stopRenewals().run();
    }
}
