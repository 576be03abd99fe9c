package io.rollcall.server.access.https;

import io.rollcall.net.Network;
import io.rollcall.server.access.https.limits.Requester;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;

/** Maps a client's address to the network to which per-client limits apply (see {@link Network#ofClient}). */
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
            return Network.ofClient(InetAddress.getByName(zone < 0 ? address : address.substring(0, zone)))
                    .toString();
        } catch (UnknownHostException e) {
            return address;
        }
    }

    static String of(SocketAddress address) {
        return address instanceof InetSocketAddress inet
                ? of(inet.getAddress().getHostAddress())
                : String.valueOf(address);
    }

    /**
     * Returns the {@link Requester} that a client without credentials counts as. All such clients in one network share
     * the same limits.
     */
    static Requester caller(SocketAddress address) {
        String network = of(address);
        return Requester.in(network, network);
    }
}
