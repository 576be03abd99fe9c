package io.rollcall.server.access.admission;

import io.grpc.Context;

/**
 * Accounts for the memory that a service retains for a stream, such as the resource names that an xDS client subscribed
 * to. Until the stream closes, this memory counts against {@code Quotas.callMemory}, in addition to the fixed amount
 * that is charged for every open call.
 */
@FunctionalInterface
public interface CallMemory {
    Context.Key<CallMemory> KEY = Context.keyWithDefault("rollcall-call-memory", _ -> {});

    /**
     * Returns the {@code CallMemory} of the current gRPC stream. If there is no current stream, or the stream is not
     * subject to quotas, returns a no-op implementation.
     */
    static CallMemory current() {
        return KEY.get();
    }

    /**
     * Sets the number of bytes that the service retains, replacing the previous value. May be called from any thread.
     *
     * @throws io.rollcall.server.base.error.RefusedException if the namespace would exceed its call memory quota
     */
    void setRetainedBytes(long bytes);

    /**
     * Returns the maximum size in bytes that the service's next message should have. This is meant for services that
     * can split their output into several messages.
     *
     * <p>Normally, the result is {@code wanted}. However, replies occupy memory until the clients have read them. If
     * the namespace is running out of that memory, a large message could exceed the quota, and the gateway would close
     * the stream. The result is then about 1 KiB, because messages of that size do not count against any quota.
     */
    default int messageLimit(int wanted) {
        return wanted;
    }
}
