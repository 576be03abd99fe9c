package io.rollcall.server.base.error;

import java.util.Arrays;
import java.util.Optional;

/**
 * The reasons for which the gateway refuses a call, independent of the protocol. The name of a constant is the stable
 * {@code reason} in the {@code google.rpc.ErrorInfo} that every refusal carries. Clients decide how to react based on
 * the status code.
 *
 * <p>The comment on each constant is published in the documentation's list of error reasons. Each comment should state
 * when the error occurs and, unless that is obvious, what the caller should do. Use one or two plain sentences, without
 * Javadoc links.
 */
public enum Refusal {
    /** The client certificate is missing or has expired. Reconnect with a valid one. */
    CERTIFICATE_REQUIRED(Code.UNAUTHENTICATED),
    /** The authorization header has no bearer token. */
    TOKEN_MISSING(Code.UNAUTHENTICATED),
    /** The token is not a JWT, or its header or claims are unacceptable. */
    TOKEN_MALFORMED(Code.UNAUTHENTICATED),
    /** The token has expired. Get a new token and retry. */
    TOKEN_EXPIRED(Code.UNAUTHENTICATED),
    /** The token has an untrusted signature, or the wrong issuer, audience or subject. */
    TOKEN_INVALID(Code.UNAUTHENTICATED),
    /** The token is not bound to this connection's client certificate (RFC 8705 §3). */
    TOKEN_UNBOUND(Code.UNAUTHENTICATED),
    /** The credentials were revoked, or the namespace is no longer served. Reconnect with new credentials. */
    CREDENTIAL_REVOKED(Code.UNAUTHENTICATED),
    /** The namespace's signing keys are unavailable. Retry later. */
    KEYS_UNAVAILABLE(Code.UNAVAILABLE),
    /** The gateway does not implement the method. */
    METHOD_UNKNOWN(Code.UNIMPLEMENTED),
    /** The caller may not make this request, for example on behalf of another node. */
    NOT_PERMITTED(Code.PERMISSION_DENIED),
    /** A field of the request has an invalid value. The error message names the field. */
    BAD_FIELD(Code.INVALID_ARGUMENT),
    /** The request is missing, is too large or cannot be parsed. */
    BAD_MESSAGE(Code.INVALID_ARGUMENT),
    /** The session has ended. Register with a new incarnation, unless another process has replaced the session. */
    SESSION_ENDED(Code.FAILED_PRECONDITION),
    /**
     * The node registered as {@code exclusive}, and its ID still has an active session, for example from before a
     * restart. Retry until that session is suspected.
     */
    NODE_ID_IN_USE(Code.FAILED_PRECONDITION),
    /**
     * The node registered as {@code exclusive}, and another process is sending heartbeats with its ID. Stop one of the
     * two.
     */
    DUPLICATE_NODE(Code.FAILED_PRECONDITION),
    /** A reset, recovery or retirement affects nodes that are still running. Stop them first. */
    NODES_RUNNING(Code.FAILED_PRECONDITION),
    /**
     * A reset or recovery was meant for another epoch. The cluster may already have been replaced, so check whether the
     * request is still needed.
     */
    EPOCH_MISMATCH(Code.FAILED_PRECONDITION),
    /**
     * A node tried to recover the cluster, but was never a member or listed in a member's --members. Recover under a
     * member's ID, or first stop all nodes and reset the cluster.
     */
    NEVER_A_MEMBER(Code.FAILED_PRECONDITION),
    /**
     * An ephemeral node tried to recover the cluster. Use the volume of a member that is not ephemeral, or first enroll
     * a volume under such a member's ID.
     */
    EPHEMERAL_NODE(Code.FAILED_PRECONDITION),
    /**
     * A newer epoch has replaced the node's cluster. A node that has never been ready discards its storage and starts
     * over. Any other stops and keeps its storage.
     */
    EPOCH_ENDED(Code.FAILED_PRECONDITION),
    /**
     * The node belongs to a later epoch than the gateway has stored. Keep the node's storage, because the gateway
     * may have lost data.
     */
    EPOCH_UNKNOWN(Code.FAILED_PRECONDITION),
    /** A node reported ready before the bootstrap node did. Wait for that node, and then join its cluster. */
    BOOTSTRAP_PENDING(Code.FAILED_PRECONDITION),
    /**
     * The node named a run although the namespace has the bootstrap policy once or a cluster with disks, or the node
     * would have to wait for another run to end, which a node with a disk or without the ready step cannot do. Set the
     * policy to when-empty, or use a separate namespace.
     */
    RUN_CONFLICT(Code.FAILED_PRECONDITION),
    /** The namespace has reached quota-nodes. */
    TOO_MANY_NODES(Code.RESOURCE_EXHAUSTED),
    /** The namespace has reached quota-node-ids. Register with an ID that has been used before. */
    TOO_MANY_NODE_IDS(Code.RESOURCE_EXHAUSTED),
    /** The registration would exceed quota-metadata. */
    TOO_MUCH_METADATA(Code.RESOURCE_EXHAUSTED),
    /** The namespace has reached quota-connections, or the gateway's port has reached its own connection limit. */
    TOO_MANY_CONNECTIONS(Code.RESOURCE_EXHAUSTED),
    /** The namespace has reached its limit of open calls, which quota-connections determines. */
    TOO_MANY_CALLS(Code.RESOURCE_EXHAUSTED),
    /**
     * The namespace's open calls have reached their memory limit, which quota-connections determines. Close streams, or
     * send smaller headers.
     */
    TOO_MUCH_CALL_MEMORY(Code.RESOURCE_EXHAUSTED),
    /**
     * The namespace's unread replies have reached their memory limit, which quota-connections determines. Read them, or
     * request smaller pages.
     */
    RESPONSE_BUFFER_FULL(Code.RESOURCE_EXHAUSTED),
    /**
     * The namespace's partly sent requests have reached their memory limit, which quota-connections determines. Finish
     * or cancel them.
     */
    REQUEST_BUFFER_FULL(Code.RESOURCE_EXHAUSTED),
    /** The namespace has reached its limit of open watches, which quota-connections determines. */
    TOO_MANY_WATCHERS(Code.RESOURCE_EXHAUSTED),
    /** The namespace or node has exceeded a rate limit, or too many writes are queued. */
    RATE_EXCEEDED(Code.RESOURCE_EXHAUSTED),
    /** The namespace has used its guaranteed memory, and the gateway has none to spare. */
    MEMORY_BUDGET_EXHAUSTED(Code.RESOURCE_EXHAUSTED),
    /** The gateway has no off-heap memory left. */
    OUT_OF_MEMORY(Code.RESOURCE_EXHAUSTED),
    /**
     * The gateway was restored, and gives no bootstrap grant while a cluster that the backup does not show may be
     * running. Retry. The message states what ends the wait.
     */
    AWAITING_MEMBERS(Code.UNAVAILABLE),
    /** The namespace has been idle, and is about to be deleted. Retry, because the deletion may be canceled. */
    NAMESPACE_CLOSING(Code.UNAVAILABLE),
    /**
     * The store has failed, or the namespace's stored data is damaged. A change may or may not have been stored. Send
     * the same request again.
     */
    STORE_UNAVAILABLE(Code.UNAVAILABLE),
    /** The change could not be written to the audit log. Retry later. */
    AUDIT_UNAVAILABLE(Code.UNAVAILABLE),
    /**
     * The gateway cannot serve the request now, for example because it is starting. Keep your last node list, and
     * retry.
     */
    NOT_READY(Code.UNAVAILABLE),
    /** Another gateway owns the namespace, or this gateway has not yet received the owner's latest changes. Retry. */
    NOT_OWNER(Code.UNAVAILABLE),
    /**
     * The gateway lacks changes that the caller or another gateway has seen. Keep your last node list, and use another
     * gateway.
     */
    GATEWAY_BEHIND(Code.UNAVAILABLE),
    /** The gateway is shutting down. Use another gateway, or retry. */
    SHUTTING_DOWN(Code.UNAVAILABLE),
    /** An unexpected error occurred. Retry, and report the message to the administrator. */
    INTERNAL(Code.INTERNAL);

    /** The canonical status codes ({@code google.rpc.Code}) that refusals use. */
    public enum Code {
        INVALID_ARGUMENT,
        PERMISSION_DENIED,
        RESOURCE_EXHAUSTED,
        FAILED_PRECONDITION,
        UNIMPLEMENTED,
        INTERNAL,
        UNAVAILABLE,
        UNAUTHENTICATED
    }

    private final Code code;

    Refusal(Code code) {
        this.code = code;
    }

    /** Returns the refusal with the given {@code reason}, or empty if this version of Rollcall has no such refusal. */
    static Optional<Refusal> named(String reason) {
        return Arrays.stream(values())
                .filter(refusal -> refusal.name().equals(reason))
                .findFirst();
    }

    public Code code() {
        return code;
    }

    /**
     * Returns an exception that refuses a call for this reason.
     *
     * @param message the explanation sent to the caller; must not contain secrets, internal details or another tenant's
     *     data
     */
    public RefusedException because(String message) {
        return new RefusedException(this, message);
    }
}
