package io.rollcall.server.access.https;

import io.rollcall.net.Network;
import java.net.InetSocketAddress;
import java.util.List;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.ProxyConnectionFactory;

/**
 * Reads the PROXY protocol header (version 1 or 2) that a load balancer sends before the TLS handshake. The header is
 * accepted only from the configured load balancers. It contains the client's real address, which then replaces the
 * socket's address for the limits and the audit log. The header is optional, because a load balancer may omit it from
 * its health checks.
 */
final class ProxyHeaderConnectionFactory extends ProxyConnectionFactory {
    private final List<Network> balancers;
    private final ConnectionFactory tls;

    ProxyHeaderConnectionFactory(List<Network> balancers, ConnectionFactory tls) {
        super(tls.getProtocol());
        this.balancers = List.copyOf(balancers);
        this.tls = tls;
    }

    @Override
    public Connection newConnection(Connector connector, EndPoint socket) {
        boolean isBalancer = socket.getRemoteSocketAddress() instanceof InetSocketAddress peer
                && balancers.stream().anyMatch(network -> network.contains(peer.getAddress()));
        return isBalancer ? super.newConnection(connector, socket) : tls.newConnection(connector, socket);
    }
}
