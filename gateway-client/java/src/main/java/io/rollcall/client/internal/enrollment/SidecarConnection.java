package io.rollcall.client.internal.enrollment;

import io.rollcall.client.GatewayClient;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The connection for the {@link UpdateCheck} of a process that has no client. It stays open until the next renewal,
 * because a TLS handshake costs the gateway far more than a check. Thread-safe.
 */
final class SidecarConnection {
    private final Duration timeout;
    private @Nullable GatewayClient client;
    private @Nullable EnrollmentState openedWith;

    SidecarConnection(Duration timeout) {
        this.timeout = timeout;
    }

    synchronized List<String> report(EnrollmentState state) {
        if (client == null || !state.equals(openedWith)) {
            close();
            // These files are in an issued-… directory, which is not an enrolled directory, so this client does not
            // start a second renewer.
            client = GatewayClient.builder()
                    .targets(state.targets())
                    .credentials(state.files())
                    .deadline(timeout)
                    .build();
            openedWith = state;
        }
        return UpdateCheck.report(client, state);
    }

    synchronized void close() {
        if (client != null) {
            client.close();
        }
    }
}
