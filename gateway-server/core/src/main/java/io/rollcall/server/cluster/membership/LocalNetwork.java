package io.rollcall.server.cluster.membership;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This machine's host name, addresses and routes. Methods may block on DNS. Tests override the methods. */
public class LocalNetwork {
    private static final Logger log = LoggerFactory.getLogger(LocalNetwork.class);

    /** The discard port (RFC 863). Routes do not depend on the port. */
    private static final int ANY_PORT = 9;

    /** Returns the machine's host name with its address, or empty if the name cannot be resolved. */
    Optional<InetAddress> localHost() {
        try {
            return Optional.of(InetAddress.getLocalHost());
        } catch (UnknownHostException e) {
            log.debug("cannot resolve this machine's host name: {}", e.getMessage());
            return Optional.empty();
        }
    }

    /** Returns the addresses of a host, or an empty list if the host cannot be resolved. */
    List<InetAddress> resolve(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            log.debug("cannot resolve {}", e.getMessage());
            return List.of();
        }
    }

    /** Returns the address from which this machine would connect to the destination, or empty if there is no route. */
    Optional<InetAddress> sourceAddress(InetAddress destination) {
        // Connecting a UDP socket selects a route, but sends no packet.
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(destination, ANY_PORT));
            return Optional.of(socket.getLocalAddress());
        } catch (IOException | UncheckedIOException e) {
            log.debug("there is no route to {}: {}", destination, e.getMessage());
            return Optional.empty();
        }
    }

    /** Returns whether the address certainly belongs to another machine. */
    boolean isRemote(InetAddress address) {
        try {
            return !address.isLoopbackAddress() && NetworkInterface.getByInetAddress(address) == null;
        } catch (SocketException e) {
            log.debug("cannot list this machine's addresses: {}", e.getMessage());
            return false;
        }
    }
}
