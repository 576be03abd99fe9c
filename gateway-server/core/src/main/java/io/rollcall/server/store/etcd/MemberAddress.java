package io.rollcall.server.store.etcd;

import com.google.common.net.InetAddresses;
import io.rollcall.net.HostPort;
import java.net.InetSocketAddress;

/**
 * One address of a configured etcd endpoint. Each address of a DNS name counts as a separate etcd member.
 *
 * @param endpoint the configured name, for which the member's certificate must be valid
 * @param socket the address to connect to, which is unresolved if the name has no known address
 */
record MemberAddress(HostPort endpoint, InetSocketAddress socket) {
    static MemberAddress unresolved(HostPort endpoint) {
        return new MemberAddress(endpoint, InetSocketAddress.createUnresolved(endpoint.host(), endpoint.port()));
    }

    /** Returns the IP address and the port, or the configured name if that name is unresolved. */
    String numeric() {
        return socket.isUnresolved()
                ? endpoint.toString()
                : HostPort.text(InetAddresses.toAddrString(socket.getAddress()), socket.getPort());
    }

    @Override
    public String toString() {
        return numeric().equals(endpoint.toString()) ? numeric() : endpoint + " (" + numeric() + ")";
    }
}
