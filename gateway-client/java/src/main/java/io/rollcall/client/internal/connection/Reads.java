package io.rollcall.client.internal.connection;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.rollcall.client.GatewayException;
import io.rollcall.v1.Position;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends read requests so that the client never sees older state than it has seen before (R1), and prefers a gateway
 * with current state (R2). Thread-safe.
 *
 * <p>Each request includes the highest revision that the client has seen. A gateway can still reply with a lower
 * revision if the registry was restored from a backup. The read is then repeated at the next gateway address. If the
 * third reply has a lower revision too, the client accepts that reply, and sends the lower revision in later requests.
 */
public record Reads(RetryingCalls calls, ChannelPool pool) {
    private static final Logger log = LoggerFactory.getLogger(Reads.class);
    private static final int MAX_ATTEMPTS = 3;

    /** Returns whether the request has a {@code not_before} field. */
    public static boolean acceptsPosition(Message request) {
        return positionField(request) != null;
    }

    private static @Nullable FieldDescriptor positionField(Message request) {
        return request.getDescriptorForType().findFieldByName("not_before");
    }

    /**
     * Returns the request with {@code not_before} set to the given revision, so that the gateway does not answer from
     * older state. Returns the request unchanged if it has no such field, or the client has seen no revision yet.
     */
    @SuppressWarnings("unchecked") // A message's builder builds the same type of message.
    public static <Q extends Message> Q notBefore(Position position, Q request) {
        FieldDescriptor field = positionField(request);
        return field == null || position.getRegistryId().isEmpty()
                ? request
                : (Q) request.toBuilder().setField(field, position).build();
    }

    /**
     * Makes a read within the client's deadline. If the gateway has lost contact with etcd and no fresher gateway is
     * found, its possibly outdated reply is returned.
     *
     * @throws GatewayException if the read was refused or no address responded
     */
    public <Q extends Message, R extends Message> R read(MethodDescriptor<Q, R> method, Q request) {
        Deadline deadline = RetryingCalls.after(calls.deadline());
        Position position = acceptsPosition(request) ? calls.position().get() : Position.getDefaultInstance();
        R stale = null;
        for (int attempt = 1; ; attempt++) {
            RetryingCalls.Response<R> response;
            try {
                response = calls.exchange(method, notBefore(position, request), deadline);
            } catch (GatewayException e) {
                if (stale == null || !e.isTransient()) {
                    throw e;
                }
                return stale;
            }
            GatewayState state = GatewayState.of(response.reply());
            if (!ReadPosition.isBefore(state.revision(), position)) {
                if (attempt == MAX_ATTEMPTS || !calls.leaveIfStale(response.server(), state, deadline)) {
                    return response.reply();
                }
                stale = response.reply();
            } else if (attempt < MAX_ATTEMPTS) {
                pool.failOverFrom(response.server(), false);
            } else if (stale != null) {
                return stale;
            } else {
                log.warn(
                        "Gateway {} replied at revision {}, but this client has seen revision {}; resynchronizing."
                                + " The registry may have been restored",
                        response.server(),
                        state.revision().number(),
                        position.getRevision());
                calls.position().rewind(position, state.revision());
                return response.reply();
            }
        }
    }
}
