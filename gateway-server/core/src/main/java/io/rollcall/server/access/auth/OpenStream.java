package io.rollcall.server.access.auth;

import io.rollcall.server.access.token.TokenCache;
import io.rollcall.server.access.token.VerifiedToken;
import io.rollcall.server.access.trust.TrustPolicy;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.RequiredCredentials;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An open stream and the token that authenticated it. The gateway may close the stream from any thread, so the
 * underlying call must be thread-safe.
 */
public final class OpenStream {
    private final Connection connection;
    private final RequiredCredentials required;
    private final Consumer<RefusedException> closeCall;
    private final LongSupplier clock;
    private volatile @Nullable VerifiedToken token;
    private volatile boolean isAborted;

    /** @param clock returns the time in milliseconds since the epoch */
    OpenStream(
            Authentication authentication,
            RequiredCredentials required,
            Consumer<RefusedException> closeCall,
            LongSupplier clock) {
        this.clock = clock;
        this.connection = authentication.connection();
        this.token = authentication.token();
        this.required = required;
        this.closeCall = closeCall;
    }

    /**
     * Checks that the stream's token is still valid. A namespace's trust policy can allow xDS streams without a token.
     * For a stream that was opened without one, this method checks that the policy still allows that.
     *
     * @return the time until which the result holds under this policy, in milliseconds since the epoch
     * @throws RefusedException if the stream is no longer authenticated
     */
    long requireValid(TokenCache tokens, TrustPolicy policy, long now) {
        VerifiedToken last = token;
        if (last == null && !policy.needsToken(required)) {
            return Long.MAX_VALUE;
        }
        VerifiedToken verified =
                tokens.verify(connection.presenter(), policy, last == null ? null : last.header(), last, now);
        token = verified;
        return verified.validUntilMillis();
    }

    RequiredCredentials required() {
        return required;
    }

    /** Returns whether the gateway has aborted the stream. Further messages from the client are then dropped. */
    public boolean isAborted() {
        return isAborted;
    }

    /** Returns whether this stream counts as a use of the connection's certificate and token. */
    boolean showsActivity() {
        return !isAborted && required == RequiredCredentials.CERTIFICATE_AND_TOKEN;
    }

    private void recordEnd() {
        if (showsActivity()) {
            connection.recordStreamEnded(clock.getAsLong());
        }
    }

    void abort(RefusedException reason) {
        recordEnd();
        isAborted = true;
        closeCall.accept(reason);
    }

    /** Unregisters the stream after its call has completed or been canceled. */
    public void close() {
        recordEnd();
        connection.streams().remove(this);
    }
}
