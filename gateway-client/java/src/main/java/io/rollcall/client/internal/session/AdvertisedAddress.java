package io.rollcall.client.internal.session;

import io.rollcall.net.Host;
import io.rollcall.protocol.SupervisorStatus;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the machine has lost the IP address that a node advertises, as when a laptop changes networks. If the
 * machine has never had the advertised address, as with the address of a NAT router, no loss is reported. Not
 * thread-safe.
 */
public final class AdvertisedAddress {
    private static final Logger log = LoggerFactory.getLogger(AdvertisedAddress.class);

    private final Binder binder;

    /** The advertised IP address if an earlier check has found it on this machine, or else empty. */
    private String localHost = "";

    private boolean isLost;

    /** Throws a {@link BindException} unless the machine has the address. */
    interface Binder {
        void bind(InetAddress address) throws IOException;
    }

    public AdvertisedAddress() {
        this(AdvertisedAddress::bind);
    }

    AdvertisedAddress(Binder binder) {
        this.binder = binder;
    }

    /** Listing the interfaces at each heartbeat would be too slow on a host with hundreds of containers. */
    private static void bind(InetAddress address) throws IOException {
        try (DatagramSocket socket = new DatagramSocket(0, address)) {
            // With net.ipv4.ip_nonlocal_bind, as on many load balancers, Linux binds to any address, but finds no route
            // from one that it lacks. Connecting a UDP socket sends no packet.
            try {
                socket.connect(socket.getLocalSocketAddress());
            } catch (SocketException e) {
                throw (BindException) new BindException("no route from " + address).initCause(e);
            }
        }
    }

    /**
     * Checks the address, and returns whether it is lost. An address is lost if the machine had it at an earlier check,
     * and lacks it now. A host name is never checked, because its lookup could delay a heartbeat.
     */
    public boolean isLost(String host) {
        if (!host.equals(localHost)) {
            localHost = "";
            isLost = false;
        }
        try {
            if (Host.isIpAddress(host)) {
                binder.bind(InetAddress.getByName(host));
                localHost = host;
                isLost = false;
            }
        } catch (BindException _) {
            isLost = host.equals(localHost);
        } catch (IOException e) {
            log.debug("Cannot check whether this machine has the address {}: {}", host, e.getMessage());
        }
        return isLost;
    }

    /** Returns the text with which the client library, the command line and the status report a lost address. */
    public static String describeLoss(String host) {
        return SupervisorStatus.ADDRESS_LOST + host
                + "; restore that address, or restart the node with the current one";
    }
}
