package io.rollcall.server.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.haproxy.HAProxyCommand;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol.AddressFamily;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/**
 * Reads who connects through a balancer, which says so before the client's first byte (PROXY protocol, version 1 or 2). For
 * the logs alone: who a client is, its certificate says.
 *
 * <pre>
 *   socket ──► netty's decoder ──► this ──► {@link HandshakeWatch} ──► TLS
 *              └─── both leave after the header ───┘
 * </pre>
 */
final class ProxyHeader extends SimpleChannelInboundHandler<HAProxyMessage> {
    private static final AttributeKey<SocketAddress> CLIENT = AttributeKey.valueOf(ProxyHeader.class, "client");

    private ProxyHeader() {}

    /** Refuses the connection unless it begins with such a header. Call it before the first byte is read. */
    static void expect(Channel connection) {
        connection.pipeline().addFirst(new HAProxyMessageDecoder(), new ProxyHeader());
    }

    /**
     * Returns the address of the client at the other end.
     *
     * @param peer the address of the socket, which is the client's own unless a header named another
     */
    static SocketAddress client(Channel connection, SocketAddress peer) {
        SocketAddress named = connection.attr(CLIENT).get();
        return named == null ? peer : named;
    }

    /** A balancer's own connection (LOCAL), such as a health check, and one by another way than IP name no client. */
    @Override
    protected void channelRead0(ChannelHandlerContext context, HAProxyMessage header) {
        AddressFamily family = header.proxiedProtocol().addressFamily();
        boolean isIp = family == AddressFamily.AF_IPv4 || family == AddressFamily.AF_IPv6;
        if (header.command() == HAProxyCommand.PROXY && isIp) {
            context.channel()
                    .attr(CLIENT)
                    .set(new InetSocketAddress(
                            NetUtil.createInetAddressFromIpAddressString(header.sourceAddress()), header.sourcePort()));
        }
        context.pipeline().remove(this);
    }
}
