package io.rollcall.cli.xds;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The address of an xDS relay: either a Unix socket or a TCP port. */
final class RelayAddress {
    /**
     * A TCP relay listens only on this loopback address. The relay does not authenticate its clients, so any other
     * address would let remote machines read the node list.
     */
    static final String LOOPBACK = "127.0.0.1";

    @Option(
            names = "--socket",
            paramLabel = "FILE",
            description = "Unix socket of the relay. Only the user who runs the relay can connect.")
    @Nullable
    Path socket;

    @Option(
            names = "--listen",
            paramLabel = "PORT",
            description = "TCP port of the relay on 127.0.0.1, for clients that do not support Unix sockets. Any local"
                    + " user can connect to this port and read the node list.")
    @Nullable
    Integer port;

    /** Returns the address as a gRPC target. */
    String uri() {
        return socket == null
                ? LOOPBACK + ":" + port
                : "unix://" + socket.toAbsolutePath().normalize();
    }
}
