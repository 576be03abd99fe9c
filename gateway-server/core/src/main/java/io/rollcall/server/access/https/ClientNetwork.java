package io.rollcall.server.access.https;

import io.rollcall.net.Network;
import io.rollcall.server.access.https.limits.Requester;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/**
 * Maps a client's address to its network, which is one IPv4 address or one IPv6 /64 prefix (see
 * {@link Network#ofClient}). All clients in a network share the same per-client limits.
 */
public final class ClientNetwork {
    private ClientNetwork() {}

    /**
     * Returns a key that identifies the network of an address.
     *
     * @param address an IP address literal, as reported by a socket
     */
    public static String of(String address) {
        // Ignore the zone ID of a link-local address, because the zone ID names a local interface and not the client.
        int zone = address.indexOf('%');
        try {
            return Network.ofClient(InetAddress.ofLiteral(zone < 0 ? address : address.substring(0, zone)))
                    .toString();
        } catch (IllegalArgumentException _) {
            return address;
        }
    }

    static String of(SocketAddress address) {
        return address instanceof InetSocketAddress inet
                ? of(inet.getAddress().getHostAddress())
                : String.valueOf(address);
    }

    /**
     * Returns the {@link Requester} that represents an unauthenticated client in the server's limits. All such clients
     * in one network get the same {@code Requester}, and so share its limits.
     */
    static Requester caller(SocketAddress address) {
        String network = of(address);
        return Requester.in(network, network);
    }
}
