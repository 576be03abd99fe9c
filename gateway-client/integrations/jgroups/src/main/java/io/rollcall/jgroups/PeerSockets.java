package io.rollcall.jgroups;

import io.rollcall.client.GatewayClient;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TP;
import org.jgroups.stack.Protocol;
import org.jgroups.stack.ProtocolStack;
import org.jgroups.util.DefaultSocketFactory;
import org.jgroups.util.Util;

/** Creates the transport's sockets if {@code peer_tls} is set. */
final class PeerSockets extends DefaultSocketFactory {
    private static final String PROTOCOLS_WITH_OWN_PORTS = "FD_SOCK2?|STATE_SOCK|STOMP|RELAY\\d?";

    /**
     * The time limit for a TLS handshake, which JGroups itself does not limit. JGroups sends to all members on one
     * thread, so one stalled handshake would block the messages to every member.
     */
    private static final long HANDSHAKE_SECONDS = 5;

    private final String identity;

    PeerSockets(GatewayClient client, TP transport) {
        super(client.peerTls().sslContext());
        identity = identityOf(client);
        setServerSocketConfigurator(socket -> ((SSLServerSocket) socket).setNeedClientAuth(true));
        setSocketConfigurator(socket -> {
            Future<?> timeout =
                    transport.getTimer().schedule(() -> Util.close(socket), HANDSHAKE_SECONDS, TimeUnit.SECONDS);
            ((SSLSocket) socket).addHandshakeCompletedListener(_ -> timeout.cancel(false));
        });
    }

    /**
     * Checks that all of the stack's traffic can use these TLS sockets.
     *
     * @throws IllegalArgumentException if the transport is not TCP, or if a part of the stack opens connections of its
     *     own
     */
    static void requireSecurable(ProtocolStack stack) {
        TP transport = stack.getTransport();
        require(transport instanceof TCP, transport.getName() + "; replace it with TCP");
        require(
                transport.getDiagnosticsHandler() == null
                        || !transport.getDiagnosticsHandler().isEnabled(),
                "the diagnostics port; set diag.enabled=\"false\" in TCP");
        for (Protocol protocol : stack.getProtocols()) {
            String name = protocol.getName();
            require(!name.matches(PROTOCOLS_WITH_OWN_PORTS), "the separate connections of " + name + "; remove it");
        }
    }

    /**
     * Checks that a started stack still uses these TLS sockets for all traffic. The application may have changed the
     * stack since they were installed.
     */
    static void requireInUse(ProtocolStack stack) {
        requireSecurable(stack);
        require(
                stack.getTransport().getSocketFactory() instanceof PeerSockets,
                "a transport with its own socket factory or TLS settings; remove them");
    }

    /**
     * Throws if the client's credentials belong to a different node than the one for which these sockets were created.
     * That happens if the credentials directory was enrolled again while the channel was disconnected.
     */
    void requireSameNode(GatewayClient client) {
        require(identity.equals(identityOf(client)), "a channel whose node id has changed; create a new channel");
    }

    private static String identityOf(GatewayClient client) {
        return client.namespace() + "/" + client.nodeId();
    }

    private static void require(boolean isSecure, String problem) {
        if (!isSecure) {
            throw new IllegalArgumentException("peer_tls cannot secure " + problem);
        }
    }
}
