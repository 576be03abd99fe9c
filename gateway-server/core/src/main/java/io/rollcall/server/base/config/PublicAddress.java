package io.rollcall.server.base.config;

import io.rollcall.net.HostPort;
import java.util.OptionalInt;

/**
 * An entry of {@code public-addresses} or {@code enroll-addresses}.
 *
 * @param port the port to which clients connect, or empty if it is the same as the port on which the gateway listens
 */
public record PublicAddress(String host, OptionalInt port) {
    /** @throws io.rollcall.net.BadAddressException if the text is not {@code HOST} or {@code HOST:PORT} */
    static PublicAddress parse(String text) {
        HostPort parsed = HostPort.parse(text, 1);
        boolean hasPort = text.lastIndexOf(':') > text.lastIndexOf(']');
        return new PublicAddress(parsed.host(), hasPort ? OptionalInt.of(parsed.port()) : OptionalInt.empty());
    }

    /** Returns the address as {@code host:port}. */
    public String text(int listeningPort) {
        return HostPort.text(host, port.orElse(listeningPort));
    }

    public HostPort withDefaultPort(int listeningPort) {
        return new HostPort(host, port.orElse(listeningPort));
    }
}
