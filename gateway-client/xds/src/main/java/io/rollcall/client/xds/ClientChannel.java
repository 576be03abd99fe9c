package io.rollcall.client.xds;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.rollcall.client.GatewayClient;
import java.util.concurrent.TimeUnit;

/** A managed channel that owns a {@link GatewayClient} and closes it on shutdown. Thread-safe. */
final class ClientChannel extends ManagedChannel {
    private final GatewayClient client;
    private final Channel channel;
    private volatile boolean isShutdown;

    ClientChannel(GatewayClient client) {
        this.client = client;
        this.channel = client.channel();
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        return channel.newCall(method, options);
    }

    @Override
    public String authority() {
        return channel.authority();
    }

    /**
     * Closes the client. Unlike a normal graceful shutdown, this cancels open calls. That is safe because gRPC closes
     * its xDS stream before it shuts down the channel.
     */
    @Override
    public ManagedChannel shutdown() {
        isShutdown = true;
        client.close();
        return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
        return shutdown();
    }

    @Override
    public boolean isShutdown() {
        return isShutdown;
    }

    @Override
    public boolean isTerminated() {
        return isShutdown;
    }

    /** Returns immediately, because a closed client has no remaining calls. */
    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return isShutdown;
    }
}
