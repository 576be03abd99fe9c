package io.rollcall.server.access.auth;

import io.rollcall.server.access.token.VerifiedToken;
import io.rollcall.server.base.identity.CallIdentity;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated caller and its credentials. Instances are immutable, and the calls of a connection share them.
 *
 * <p>Some calls need only the client certificate, and all of those on a connection use the same instance. The other
 * calls also need a token. For them, a new instance is created each time a new token is accepted on the connection.
 */
public final class Authentication {
    private final Connection connection;
    private final @Nullable VerifiedToken token;
    private final CallIdentity identity;

    /** @param token the verified token, or null if the caller was authenticated by its certificate only */
    Authentication(Connection connection, @Nullable VerifiedToken token, CallIdentity identity) {
        this.connection = connection;
        this.token = token;
        this.identity = identity;
    }

    /** Returns the identity that is passed to services and written to the audit log. */
    public CallIdentity identity() {
        return identity;
    }

    Connection connection() {
        return connection;
    }

    @Nullable
    VerifiedToken token() {
        return token;
    }

    /** Returns the last heartbeat of the call's connection. */
    public LastHeartbeat lastHeartbeat() {
        return connection.lastHeartbeat();
    }
}
