package io.rollcall.client.internal.session;

import io.rollcall.net.Host;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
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

    /** The advertised IP address if the machine had it at the previous check, or else empty. */
    private String localHost = "";

    /** Throws a {@link BindException} unless the machine has the address. */
    interface Binder {
        void bind(InetAddress address) throws IOException;
    }

    AdvertisedAddress() {
        // Test the address by binding a socket to it. Listing the interfaces at each heartbeat would be too slow on a
        // host with hundreds of containers.
        this(address -> new DatagramSocket(0, address).close());
    }

    AdvertisedAddress(Binder binder) {
        this.binder = binder;
    }

    /**
     * Returns true if the machine had this IP address at the previous call, and no longer has it. A host name is never
     * checked, because its lookup could delay a heartbeat.
     */
    boolean detectLoss(String host) {
        boolean wasLocal = host.equals(localHost);
        if (!Host.isIpAddress(host)) {
            localHost = "";
            return false;
        }
        try {
            binder.bind(InetAddress.getByName(host));
            localHost = host;
        } catch (BindException e) {
            localHost = "";
            return wasLocal;
        } catch (IOException e) {
            log.debug("Cannot check whether this machine has the address {}: {}", host, e.getMessage());
        }
        return false;
    }

    /** Returns the text with which both the client library and the command line warn about a lost address. */
    public static String describeLoss(String host) {
        return "this machine no longer has the advertised address " + host
                + "; restore that address, or restart the node with the current one";
    }
}
