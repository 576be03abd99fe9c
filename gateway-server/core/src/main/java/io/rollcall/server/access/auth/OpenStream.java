package io.rollcall.server.access.auth;

import io.rollcall.server.access.token.TokenCache;
import io.rollcall.server.access.token.VerifiedToken;
import io.rollcall.server.access.trust.TrustPolicy;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.RequiredCredentials;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An open stream and the token that authenticated it. The gateway may close the stream from any thread, so the
 * underlying call must be thread-safe.
 */
public final class OpenStream {
    private final Connection connection;
    private final RequiredCredentials required;
    private final Consumer<RefusedException> closeCall;
    private volatile @Nullable VerifiedToken token;
    private volatile boolean isAborted;

    OpenStream(Authentication authentication, RequiredCredentials required, Consumer<RefusedException> closeCall) {
        this.connection = authentication.connection();
        this.token = authentication.token();
        this.required = required;
        this.closeCall = closeCall;
    }

    /**
     * Checks that the stream's token is still valid. A namespace's trust policy can allow xDS streams without a token.
     * For a stream that was opened without one, this method checks that the policy still allows that.
     *
     * @throws RefusedException if the stream is no longer authenticated
     */
    void requireValid(TokenCache tokens, TrustPolicy policy, long now) {
        VerifiedToken last = token;
        if (last != null || policy.needsToken(required)) {
            token = tokens.verify(connection.presenter(), policy, last == null ? null : last.header(), last, now);
        }
    }

    RequiredCredentials required() {
        return required;
    }

    /** Returns whether the gateway has aborted the stream. Further messages from the client are then dropped. */
    public boolean isAborted() {
        return isAborted;
    }

    void abort(RefusedException reason) {
        isAborted = true;
        closeCall.accept(reason);
    }

    /** Unregisters the stream after its call has completed or been canceled. */
    public void close() {
        connection.streams().remove(this);
    }
}
