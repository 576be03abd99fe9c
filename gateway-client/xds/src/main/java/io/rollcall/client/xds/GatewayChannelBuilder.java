package io.rollcall.client.xds;

import io.grpc.ForwardingChannelBuilder2;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;

/**
 * Builds a channel that is backed by a {@link io.rollcall.client.GatewayClient}. Keepalive, deadline and thread
 * settings come from that client, and any settings made on this builder are ignored.
 */
final class GatewayChannelBuilder extends ForwardingChannelBuilder2<GatewayChannelBuilder> {
    private final String target;
    private final GatewayChannelCredentials credentials;
    /**
     * A dummy delegate. ForwardingChannelBuilder2 forwards every setter to a delegate, but this delegate never builds a
     * channel, so the settings have no effect.
     */
    private final ManagedChannelBuilder<?> ignored;

    GatewayChannelBuilder(String target, GatewayChannelCredentials credentials) {
        this.target = target;
        this.credentials = credentials;
        this.ignored = NettyChannelBuilder.forTarget(target);
    }

    @Override
    protected ManagedChannelBuilder<?> delegate() {
        return ignored;
    }

    @Override
    public ManagedChannel build() {
        return new ClientChannel(credentials.client(target));
    }
}
