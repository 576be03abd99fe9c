package io.rollcall.server.cluster.membership;

import io.rollcall.net.LocalMachine;
import io.rollcall.net.Route;
import java.net.InetAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This machine's host name, addresses and routes. Methods may block on DNS. Tests override the methods. */
public class LocalNetwork {
    private static final Logger log = LoggerFactory.getLogger(LocalNetwork.class);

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
    public List<InetAddress> resolve(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            log.debug("cannot resolve {}", e.getMessage());
            return List.of();
        }
    }

    /** Returns the address from which this machine would connect to the destination, or empty if there is no route. */
    Optional<InetAddress> sourceAddress(InetAddress destination) {
        return Route.sourceAddress(destination);
    }

    /** Returns whether the address belongs to another machine. Returns false if that cannot be determined. */
    public boolean isRemote(InetAddress address) {
        try {
            return !LocalMachine.has(address);
        } catch (SocketException e) {
            log.debug("cannot list this machine's addresses: {}", e.getMessage());
            return false;
        }
    }
}
