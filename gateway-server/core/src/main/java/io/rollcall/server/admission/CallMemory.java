package io.rollcall.server.admission;

import io.grpc.Context;

/**
 * What a service keeps in memory for the stream that this thread is serving, such as the names that its client asked
 * for. Counts against {@code quota-call-memory} until the stream is over, beside the fixed cost of each call.
 */
@FunctionalInterface
public interface CallMemory {
    Context.Key<CallMemory> KEY = Context.keyWithDefault("rollcall-call-memory", bytes -> {});

    /** Returns the memory of the call that this thread is serving; uncounted outside of a counted stream. */
    static CallMemory current() {
        return KEY.get();
    }

    /**
     * Reports how much is kept from now on, in place of what was reported before. Any thread.
     *
     * @throws io.rollcall.server.failure.RefusedException if the namespace's calls have no room for it
     */
    void keep(long bytes);
}
