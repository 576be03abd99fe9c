package io.rollcall.client.xds;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.grpc.ManagedChannelProvider;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Collection;
import java.util.List;

/**
 * Creates channels for {@link GatewayChannelCredentials}, and for no other credentials.
 *
 * <p>gRPC's built-in channels cannot be used, because they keep their existing connection after the client certificate
 * is renewed. A renewal also replaces the token, and the new token is bound to the new certificate. The gateway would
 * refuse the new token on a connection that still uses the old certificate.
 */
final class GatewayChannelProvider extends ManagedChannelProvider {
    @Override
    protected boolean isAvailable() {
        return true;
    }

    /**
     * Returns the lowest priority, so that this provider never becomes gRPC's default. gRPC uses the highest-priority
     * provider for all channels that are built without credentials, and this provider cannot create those channels.
     */
    @Override
    protected int priority() {
        return 0;
    }

    @Override
    protected NewChannelBuilderResult newChannelBuilder(String target, ChannelCredentials credentials) {
        return credentials instanceof GatewayChannelCredentials gateway
                ? NewChannelBuilderResult.channelBuilder(new GatewayChannelBuilder(target, gateway))
                : NewChannelBuilderResult.error(
                        "GatewayChannelProvider supports only xDS credentials of type " + GatewayXdsCredentials.TYPE);
    }

    @Override
    protected ManagedChannelBuilder<?> builderForAddress(String name, int port) {
        throw new UnsupportedOperationException("GatewayChannelProvider cannot build a channel without credentials");
    }

    @Override
    protected ManagedChannelBuilder<?> builderForTarget(String target) {
        throw new UnsupportedOperationException("GatewayChannelProvider cannot build a channel without credentials");
    }

    @Override
    protected Collection<Class<? extends SocketAddress>> getSupportedSocketAddressTypes() {
        return List.of(InetSocketAddress.class);
    }
}
