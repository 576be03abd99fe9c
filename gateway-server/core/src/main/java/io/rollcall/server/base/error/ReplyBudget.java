package io.rollcall.server.base.error;

/**
 * Checks that there is enough memory for a reply before gRPC starts writing the reply. If gRPC ran out of memory while
 * writing, it would close the call with status CANCELLED. That status does not indicate to the client that a retry may
 * succeed.
 */
@FunctionalInterface
public interface ReplyBudget {
    /**
     * A budget that skips the memory check and accepts every reply. The peer port uses it for replies to other
     * gateways.
     */
    ReplyBudget UNLIMITED = _ -> {};

    /**
     * Checks the budget for one reply. Runs on the sending thread and must not block.
     *
     * @param reply the reply, in the form that is passed to gRPC
     * @throws OutOfMemoryError if there is not enough memory for the serialized reply
     */
    void require(Object reply);
}
