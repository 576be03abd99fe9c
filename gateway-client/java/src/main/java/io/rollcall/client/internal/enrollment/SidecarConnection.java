package io.rollcall.client.internal.enrollment;

import com.google.protobuf.ByteString;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.internal.connection.DueCheck;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The connection through which {@code rollcall enroll --keep}, which has no client of its own, checks whether the
 * gateways' addresses, the CAs or the revocations have changed ({@link UpdateCheck}). It stays open until the next renewal, because a TLS
 * handshake costs the gateway far more than a check. Thread-safe.
 */
final class SidecarConnection {
    private final Duration timeout;
    private @Nullable GatewayClient client;
    private @Nullable EnrollmentState openedWith;

    SidecarConnection(Duration timeout) {
        this.timeout = timeout;
    }

    synchronized DueCheck.Answer report(EnrollmentState state, ByteString revocationsSha256) {
        if (client == null || !state.equals(openedWith)) {
            close();
            // A client that is given an enrolled directory renews it automatically, but this process already has a
            // renewer for the directory. Therefore, give the client only the files of the latest renewal, which are in
            // a subdirectory.
            client = GatewayClient.builder()
                    .targets(state.targets())
                    .credentials(state.files())
                    .deadline(timeout)
                    .build();
            openedWith = state;
        }
        return UpdateCheck.report(client, state, revocationsSha256);
    }

    synchronized void close() {
        if (client != null) {
            client.close();
        }
    }
}
