package io.rollcall.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The name and the addresses of the machine on which this process runs. */
public final class LocalMachine {
    private LocalMachine() {}

    /**
     * Returns the machine's host name, or empty if it cannot be determined. On Linux, it is read from {@code /proc},
     * because {@code InetAddress.getLocalHost} fails if the name cannot be resolved.
     */
    public static Optional<String> name() {
        Path file = Path.of("/proc/sys/kernel/hostname");
        try {
            return Optional.of(
                    Files.isReadable(file)
                            ? Files.readString(file).strip()
                            : InetAddress.getLocalHost().getHostName());
        } catch (IOException unknown) {
            return Optional.empty();
        }
    }

    /**
     * Returns whether the address belongs to this machine. May list all network interfaces, which is slow on a host
     * with hundreds of containers.
     *
     * @throws SocketException if the interfaces cannot be listed
     */
    public static boolean has(InetAddress address) throws SocketException {
        return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    }
}
