package io.rollcall.server.access.transport;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.haproxy.HAProxyProtocolException;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.rollcall.server.base.identity.CallIdentity;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Observes the TLS handshake of one connection and reports a failed handshake. Except for an optional
 * {@link ProxyHeaderHandler}, this handler is the first in the Netty pipeline. This handler therefore sees every
 * request to close the socket, and can determine whether the gateway or the client closed the connection. The handshake
 * result comes directly from the TLS handler, because gRPC's handlers do not propagate handshake failures.
 */
final class HandshakeObserver extends ChannelDuplexHandler {
    private final HandshakeFailureReporter failures;
    private @Nullable HAProxyProtocolException proxyHeaderError;
    private boolean closedLocally;
    private boolean receivedData;

    HandshakeObserver(HandshakeFailureReporter failures) {
        this.failures = failures;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) throws Exception {
        // Read the address now, because it is unavailable after the connection closes.
        SocketAddress peer = context.channel().remoteAddress();
        super.channelActive(context); // gRPC adds the TLS handler during this call.
        SslHandler tls = context.pipeline().get(SslHandler.class);
        if (tls != null) {
            tls.handshakeFuture().addListener(handshake -> onHandshakeComplete(context, tls, peer, handshake));
        }
    }

    private void onHandshakeComplete(
            ChannelHandlerContext context, SslHandler tls, SocketAddress peer, Future<?> handshake) {
        String address = CallIdentity.address(ProxyHeaderHandler.clientAddress(context.channel(), peer));
        if (!handshake.isSuccess()) {
            failures.failed(
                    address,
                    proxyHeaderError == null ? handshake.cause() : proxyHeaderError,
                    closedLocally,
                    receivedData);
        } else if (!ApplicationProtocolNames.HTTP_2.equals(tls.applicationProtocol())) {
            failures.notHttp2(address);
        }
        if (!context.isRemoved()) {
            context.pipeline().remove(this);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        receivedData = true;
        super.channelRead(context, message);
    }

    /**
     * Saves an error about an invalid PROXY header, so that it can be reported as the cause of the failed handshake.
     * There is no need to close the connection here, because the PROXY decoder closes it.
     */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) throws Exception {
        if (cause instanceof HAProxyProtocolException error) {
            proxyHeaderError = error;
        } else {
            super.exceptionCaught(context, cause);
        }
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) throws Exception {
        closedLocally = true;
        super.close(context, promise);
    }
}
