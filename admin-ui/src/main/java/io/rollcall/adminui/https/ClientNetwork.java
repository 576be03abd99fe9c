package io.rollcall.adminui.https;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;

/**
 * Groups IP addresses into the networks to which per-client limits apply. Each IPv4 address is its own network. IPv6
 * addresses are grouped by /64 prefix, because one subscriber usually controls a whole /64.
 */
public final class ClientNetwork {
    private static final int PREFIX_BYTES = 8;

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
            InetAddress parsed = InetAddress.getByName(zone < 0 ? address : address.substring(0, zone));
            return parsed instanceof Inet6Address
                    ? Arrays.toString(Arrays.copyOf(parsed.getAddress(), PREFIX_BYTES))
                    : parsed.getHostAddress();
        } catch (UnknownHostException e) {
            return address;
        }
    }
}
