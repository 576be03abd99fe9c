package io.rollcall.server.access.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.haproxy.HAProxyCommand;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol.AddressFamily;
import io.netty.util.AttributeKey;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/**
 * Reads the client address from the PROXY protocol header (version 1 or 2) that a load balancer sends before the
 * client's first byte. The address is used only for logging and for sharing the port fairly; the client's identity
 * comes from its certificate.
 *
 * <p>Incoming data passes through Netty's PROXY decoder, this handler, the {@link HandshakeObserver} and the later
 * handlers, in that order. The decoder and this handler are removed from the pipeline once the header has been read.
 */
final class ProxyHeaderHandler extends SimpleChannelInboundHandler<HAProxyMessage> {
    private static final AttributeKey<SocketAddress> CLIENT = AttributeKey.valueOf(ProxyHeaderHandler.class, "client");

    private ProxyHeaderHandler() {}

    /** Requires the connection to begin with a PROXY header. Must be called before the first byte is read. */
    static void install(Channel connection) {
        connection.pipeline().addFirst(new HAProxyMessageDecoder(), new ProxyHeaderHandler());
    }

    /**
     * Returns the client address from the PROXY header, or {@code peer} if no header supplied one.
     *
     * @param peer the remote address of the socket
     */
    static SocketAddress clientAddress(Channel connection, SocketAddress peer) {
        SocketAddress fromHeader = connection.attr(CLIENT).get();
        return fromHeader == null ? peer : fromHeader;
    }

    /**
     * Records the client address from the header. A header has no client address if the connection does not use IP, or
     * if the load balancer opened the connection itself (the LOCAL command), for example for a health check.
     */
    @Override
    protected void channelRead0(ChannelHandlerContext context, HAProxyMessage header) {
        AddressFamily family = header.proxiedProtocol().addressFamily();
        boolean isIp = family == AddressFamily.AF_IPv4 || family == AddressFamily.AF_IPv6;
        if (header.command() == HAProxyCommand.PROXY && isIp) {
            context.channel()
                    .attr(CLIENT)
                    .set(new InetSocketAddress(InetAddress.ofLiteral(header.sourceAddress()), header.sourcePort()));
        }
        context.pipeline().remove(this);
    }
}
