package io.rollcall.server.cluster.membership;

import io.rollcall.net.BadAddressException;
import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The host name or address at which other machines connect to this gateway. */
public record AdvertisedHost(String name) {
    private static final Logger log = LoggerFactory.getLogger(AdvertisedHost.class);

    /**
     * Returns the host on which this gateway listens, or this machine's host name if that host is a wildcard address
     * such as 0.0.0.0.
     */
    public static AdvertisedHost of(String host) {
        try {
            boolean isWildcard = InetAddress.getByName(host).isAnyLocalAddress();
            return new AdvertisedHost(isWildcard ? InetAddress.getLocalHost().getHostName() : host);
        } catch (UnknownHostException e) {
            log.debug("cannot resolve the host name to advertise; using the configured host", e);
            return new AdvertisedHost(host);
        }
    }

    /** Returns {@code host:port}. */
    public String address(int port) {
        return HostPort.text(name, port);
    }

    /** @throws IllegalArgumentException if other gateways cannot connect to this host */
    public HostPort peerAddress(int port) {
        try {
            return new HostPort(Host.connectable(name), port);
        } catch (BadAddressException e) {
            throw new IllegalArgumentException(
                    "host: other gateways cannot connect to " + e.getMessage()
                            + "; set host to this machine's address, or make the machine's host name resolvable",
                    e);
        }
    }
}
