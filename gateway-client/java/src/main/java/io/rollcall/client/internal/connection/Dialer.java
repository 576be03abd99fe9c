package io.rollcall.client.internal.connection;

import io.grpc.CallCredentials;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.rollcall.client.internal.credentials.Validity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates gRPC channels that all use the same credentials. When the credentials change, a new dialer is created, and
 * the channels from the old dialer must be replaced.
 */
public interface Dialer {

    /**
     * Creates a channel to the given address. The channel connects on first use.
     *
     * @param handshakeTimeout supplies the time limit for the TLS handshake of each connection
     */
    ManagedChannel dial(Target target, Supplier<Duration> handshakeTimeout);

    /**
     * Diagnoses why a call to {@code target} failed. Returns empty unless the failure was caused by a problem with that
     * address or with the credential files.
     */
    default Optional<ConnectionFault> fault(Target target, StatusRuntimeException failure) {
        return Optional.empty();
    }

    /**
     * Waits for a renewal of the credentials after the gateway has refused a call because of them. The earlier call to
     * {@link #fault}, which diagnosed that refusal, has already started the renewal.
     *
     * @return whether the refused call should be repeated
     */
    default boolean awaitRenewal(Deadline deadline) {
        return false;
    }

    /**
     * Returns the gateway addresses that the latest enrollment or renewal supplied, in order of preference. Empty if
     * the application has configured the addresses itself.
     */
    default List<Target> targets() {
        return List.of();
    }

    /** Returns the call credentials for methods that need a token, or null if no token is used. */
    default @Nullable CallCredentials token() {
        return null;
    }

    /**
     * Returns the validity periods of the client certificate and the token. A token without an expiry time is omitted.
     */
    default List<Validity> credentials() {
        return List.of();
    }
}
