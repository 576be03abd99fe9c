package io.rollcall.client.xds;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannelRegistry;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayClientBuilder;
import io.rollcall.client.NodeCredentials;
import java.util.Optional;

/**
 * Channel credentials that hold the paths of the certificate, key, CA and token files for a {@link GatewayClient}.
 * {@link GatewayChannelProvider} creates the channels that use these credentials.
 */
final class GatewayChannelCredentials extends ChannelCredentials {
    static {
        ManagedChannelRegistry.getDefaultRegistry().register(new GatewayChannelProvider());
    }

    private final NodeCredentials files;
    private final Optional<String> serverName;

    /**
     * Creates channel credentials after validating the credential files.
     *
     * @throws io.rollcall.client.CredentialsException if a file cannot be used
     */
    GatewayChannelCredentials(NodeCredentials files, Optional<String> serverName) {
        this.files = files;
        this.serverName = serverName;
        client("localhost").close(); // Building a client validates the files but does not connect.
    }

    GatewayClient client(String target) {
        GatewayClientBuilder builder = GatewayClient.builder().target(target).credentials(files);
        serverName.ifPresent(builder::serverName);
        return builder.build();
    }

    /** @throws UnsupportedOperationException always, because the gateway requires both the certificate and the token */
    @Override
    public ChannelCredentials withoutBearerTokens() {
        throw new UnsupportedOperationException(
                "these credentials cannot be used without their bearer token, which the gateway requires");
    }
}
