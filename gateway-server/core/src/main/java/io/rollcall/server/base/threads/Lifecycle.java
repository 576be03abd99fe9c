package io.rollcall.server.base.threads;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The open resources of a gateway, which are closed in the reverse order of their registration. {@code Gateway} defines
 * that order.
 *
 * <pre>
 *   order of registration:   directory, store, audit log
 *   order of closing:        audit log, store, directory
 * </pre>
 *
 * Closes all resources even if some fail. Thread-safe.
 */
public final class Lifecycle implements AutoCloseable {
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    /**
     * Registers a resource to be closed. Resources are closed in reverse order of registration.
     *
     * @return the resource
     */
    public synchronized <T extends AutoCloseable> T register(T resource) {
        opened.push(resource);
        return resource;
    }

    /**
     * Closes each registered resource once.
     *
     * @throws IOException if a resource fails to close. The first failure is thrown, with any later failures attached
     *     as suppressed exceptions. An unchecked exception is rethrown as is, without being wrapped in an
     *     {@code IOException}.
     */
    @Override
    public synchronized void close() throws IOException {
        @Nullable Throwable first = null;
        while (!opened.isEmpty()) {
            try {
                opened.pop().close();
            } catch (Exception | Error e) {
                OutOfMemory.exitIfOutOfMemory(e);
                if (first == null) {
                    first = e;
                } else if (!Objects.equals(first, e)) {
                    first.addSuppressed(e);
                }
            }
        }
        if (first != null) {
            Throwables.throwIfUnchecked(first);
            Throwables.throwIfInstanceOf(first, IOException.class);
            throw new IOException("failed to close a resource: " + first, first);
        }
    }

    /**
     * Closes all resources after an operation has failed with {@code failure}. If closing throws, that exception is
     * added to {@code failure} as a suppressed exception.
     */
    public void closeAfter(Throwable failure) {
        // Exit at once if the failure was a lack of memory, because closing also needs memory and might hang.
        OutOfMemory.exitIfOutOfMemory(failure);
        try {
            close();
        } catch (IOException | RuntimeException | Error e) {
            OutOfMemory.exitIfOutOfMemory(e);
            if (!Objects.equals(e, failure)) {
                failure.addSuppressed(e);
            }
        }
    }
}
