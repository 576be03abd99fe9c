package io.rollcall.server.base.error;

import java.util.Arrays;
import java.util.Optional;

/**
 * The reasons for which the gateway refuses a call, independent of the protocol. The name of a constant is the stable
 * {@code reason} in the {@code google.rpc.ErrorInfo} that every refusal carries. Clients decide how to react based on
 * the status code.
 *
 * <p>The comment on each constant is published in the documentation's list of error reasons. Each comment should state
 * when the error occurs and what the caller should do. Use one or two plain sentences, without Javadoc links.
 */
public enum Refusal {
    /**
     * The connection has no accepted client certificate, or the certificate has expired. Reconnect with a valid
     * certificate.
     */
    CERTIFICATE_REQUIRED(Code.UNAUTHENTICATED),
    /** The call has no bearer token. Send a JWT in the authorization header, using the Bearer scheme. */
    TOKEN_MISSING(Code.UNAUTHENTICATED),
    /**
     * The token is not a well-formed JWT, or its header or claims are unacceptable. Get a token that fixes the problem
     * named in the message.
     */
    TOKEN_MALFORMED(Code.UNAUTHENTICATED),
    /** The token has expired. Get a new token and retry. */
    TOKEN_EXPIRED(Code.UNAUTHENTICATED),
    /**
     * The token is not signed with a key that the caller's namespace trusts, or the token has the wrong issuer,
     * audience or subject. Get a new token from the namespace's token issuer, and make sure that the token's subject
     * matches the client certificate.
     */
    TOKEN_INVALID(Code.UNAUTHENTICATED),
    /**
     * The token is not bound to the client certificate of this connection (RFC 8705 §3). Get a token that was issued
     * for this certificate.
     */
    TOKEN_UNBOUND(Code.UNAUTHENTICATED),
    /**
     * The gateway is closing the connection, because the client certificate or token has been revoked or the namespace
     * is no longer served. Get new credentials and reconnect.
     */
    CREDENTIAL_REVOKED(Code.UNAUTHENTICATED),
    /**
     * The gateway cannot verify the token because the namespace's signing keys are unavailable. Retry later, and ask
     * the administrator to check the JWKS endpoint if the error persists.
     */
    KEYS_UNAVAILABLE(Code.UNAVAILABLE),
    /**
     * The gateway does not implement the requested method. Check that the method name is correct and that the gateway's
     * version supports the method.
     */
    METHOD_UNKNOWN(Code.UNIMPLEMENTED),
    /**
     * The caller is authenticated but is not allowed to make this request, for example on behalf of another node. Use
     * credentials that have the required identity.
     */
    NOT_PERMITTED(Code.PERMISSION_DENIED),
    /** A request field has an invalid value. Correct the field named in the message before retrying. */
    BAD_FIELD(Code.INVALID_ARGUMENT),
    /**
     * The request is missing, too large or cannot be parsed, for example because it is invalid protobuf or contains
     * text that is not UTF-8. Fix the request before retrying.
     */
    BAD_MESSAGE(Code.INVALID_ARGUMENT),
    /**
     * The registration reuses the incarnation (session identifier) of a session that has expired, been removed or been
     * replaced. Register with a new incarnation, unless another process with the same node id has replaced this
     * session.
     */
    SESSION_ENDED(Code.FAILED_PRECONDITION),
    /**
     * A reset of the namespace's bootstrap state was requested while nodes of the namespace are still running. Stop the
     * nodes first, or force the reset.
     */
    NODES_RUNNING(Code.FAILED_PRECONDITION),
    /**
     * A request to reset the namespace's bootstrap state named an epoch other than the current one. Read the current
     * epoch, and repeat the request only if a reset is still needed.
     */
    EPOCH_MISMATCH(Code.FAILED_PRECONDITION),
    /**
     * The cluster that the node has created or joined is no longer the namespace's cluster. A node that has never been
     * ready discards its storage and registers as a new node; any other node stops and keeps its storage.
     */
    EPOCH_ENDED(Code.FAILED_PRECONDITION),
    /**
     * The node is a member of a higher epoch than the cluster that the gateway has recorded. Keep the node's storage,
     * and ask the administrator whether the gateway has lost its data.
     */
    EPOCH_UNKNOWN(Code.FAILED_PRECONDITION),
    /** A node reported ready before the bootstrap node did. Wait until the bootstrap is confirmed, and then join. */
    BOOTSTRAP_PENDING(Code.FAILED_PRECONDITION),
    /**
     * The namespace has reached its limit of live nodes. Remove unused nodes, or ask the administrator to raise
     * quota-nodes.
     */
    TOO_MANY_NODES(Code.RESOURCE_EXHAUSTED),
    /**
     * The node id is new, and the namespace has reached its limit of distinct node ids. Reuse an earlier id, or ask the
     * administrator to raise quota-node-ids.
     */
    TOO_MANY_NODE_IDS(Code.RESOURCE_EXHAUSTED),
    /**
     * The registration would exceed the namespace's limit on the total size of node metadata, capabilities and
     * addresses. Send less metadata, or ask the administrator to raise quota-metadata.
     */
    TOO_MUCH_METADATA(Code.RESOURCE_EXHAUSTED),
    /**
     * The namespace has reached its limit of open connections. Close unused connections and retry, or ask the
     * administrator to raise quota-connections.
     */
    TOO_MANY_CONNECTIONS(Code.RESOURCE_EXHAUSTED),
    /**
     * The namespace has reached its limit of open calls and streams. Retry after the returned delay, or ask the
     * administrator to raise quota-calls.
     */
    TOO_MANY_CALLS(Code.RESOURCE_EXHAUSTED),
    /**
     * The namespace's open calls have reached their memory limit. Close unused streams or send smaller headers, or ask
     * the administrator to raise quota-call-memory.
     */
    TOO_MUCH_CALL_MEMORY(Code.RESOURCE_EXHAUSTED),
    /**
     * The reply would exceed the namespace's limit on buffered data (quota-buffered-bytes), usually because the
     * namespace's clients read replies too slowly. Read pending replies or request smaller pages, and retry after the
     * returned delay.
     */
    RESPONSE_BUFFER_FULL(Code.RESOURCE_EXHAUSTED),
    /**
     * The request would exceed the namespace's limit on buffered data (quota-buffered-bytes), usually because the
     * namespace's clients have started requests without sending them completely. Finish or cancel those requests, and
     * retry after the returned delay.
     */
    REQUEST_BUFFER_FULL(Code.RESOURCE_EXHAUSTED),
    /**
     * The namespace has reached its limit of open watches. Close unused watches, or ask the administrator to raise
     * quota-watchers.
     */
    TOO_MANY_WATCHERS(Code.RESOURCE_EXHAUSTED),
    /**
     * The namespace or node has exceeded a rate limit, or too many of the namespace's writes are queued. Retry after
     * the returned delay.
     */
    RATE_EXCEEDED(Code.RESOURCE_EXHAUSTED),
    /**
     * The namespace has used its share of the gateway's memory, and none is left to borrow. Retry after the returned
     * delay, or ask the administrator to give the gateway more memory.
     */
    MEMORY_BUDGET_EXHAUSTED(Code.RESOURCE_EXHAUSTED),
    /** The gateway has no off-heap memory left for this call. Retry after the returned delay. */
    OUT_OF_MEMORY(Code.RESOURCE_EXHAUSTED),
    /**
     * The gateway could not confirm that a change was stored, so the change may or may not have been applied. Send the
     * same request again.
     */
    STORE_UNAVAILABLE(Code.UNAVAILABLE),
    /**
     * The change was refused because it could not be written to the audit log. Retry later, and notify the
     * administrator if the error persists.
     */
    AUDIT_UNAVAILABLE(Code.UNAVAILABLE),
    /**
     * The gateway cannot serve the request right now, for example because it is starting, stopping or unable to store
     * changes. Keep using the last node list that you received, and retry later.
     */
    NOT_READY(Code.UNAVAILABLE),
    /**
     * Another gateway owns the namespace, or this gateway has not yet caught up to the revision that the request
     * requires. Retry after the returned delay, or use another gateway.
     */
    NOT_OWNER(Code.UNAVAILABLE),
    /**
     * The gateway lacks changes that the caller or another gateway has already seen, usually because it has lost
     * contact with etcd. Use another gateway, and keep using the last node list that you received until then.
     */
    GATEWAY_BEHIND(Code.UNAVAILABLE),
    /** The gateway is shutting down. Connect to another gateway, or retry after this gateway has restarted. */
    SHUTTING_DOWN(Code.UNAVAILABLE),
    /**
     * The gateway encountered an unexpected error. Retry, and report the error to the administrator together with the
     * incident number, if the message has one.
     */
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
