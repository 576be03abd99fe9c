package io.rollcall.client.internal.session;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out through Linux's /proc whether this process itself has accepted one of its connections (B4). */
final class LocalSockets {
    private static final Logger log = LoggerFactory.getLogger(LocalSockets.class);
    private static final String LISTEN = "0A";

    private LocalSockets() {}

    /**
     * A line of /proc/net/tcp or /proc/net/tcp6. An IPv4-mapped address becomes an IPv4 address.
     *
     * @param link the target of the links to this socket in /proc/PID/fd
     */
    private record Entry(InetSocketAddress local, InetSocketAddress remote, boolean isListening, String link) {
        static Entry parse(String line) {
            String[] fields = line.strip().split(" +", -1);
            return new Entry(
                    address(fields[1]), address(fields[2]), fields[3].equals(LISTEN), "socket:[" + fields[9] + "]");
        }

        /** The kernel prints an address as 32-bit words in the machine's byte order. */
        private static InetSocketAddress address(String text) {
            int colon = text.indexOf(':');
            ByteBuffer bytes = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
            for (int word = 0; word < colon; word += 8) {
                bytes.putInt(HexFormat.fromHexDigits(text, word, word + 8));
            }
            try {
                return new InetSocketAddress(
                        InetAddress.getByAddress(bytes.array()),
                        HexFormat.fromHexDigits(text, colon + 1, text.length()));
            } catch (UnknownHostException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** The table does not show whether an IPv6 wildcard also accepts IPv4, so assume that it does. */
        boolean couldAccept(InetSocketAddress server) {
            InetAddress bound = local.getAddress();
            boolean coversFamily = bound instanceof Inet6Address || !(server.getAddress() instanceof Inet6Address);
            return isListening
                    && local.getPort() == server.getPort()
                    && (bound.equals(server.getAddress()) || (bound.isAnyLocalAddress() && coversFamily));
        }
    }

    /**
     * Returns whether a connection has certainly been accepted by a socket of this process. The connection must still
     * be open, because its server's side then stays in the table even if the server has closed it.
     *
     * @param isAdvertised whether the probing node advertises the server's IP address. Otherwise, only a wildcard
     *     listener counts, because one that is bound to that address may serve another node of this process
     */
    static boolean isAcceptedByThisProcess(InetSocketAddress client, InetSocketAddress server, boolean isAdvertised) {
        return isAcceptedBy(Path.of("/proc/self"), client, server, isAdvertised);
    }

    /** @param process the process's directory in /proc */
    static boolean isAcceptedBy(
            Path process, InetSocketAddress client, InetSocketAddress server, boolean isAdvertised) {
        try {
            List<Entry> entries = entriesWithPort(process, server.getPort());
            // A wildcard listener alone proves nothing, because the address may be another machine's. Even one of this
            // machine may be translated (DNAT) to a container's, whose sockets this table does not list.
            boolean endsHere = entries.stream()
                    .anyMatch(entry ->
                            entry.local().equals(server) && entry.remote().equals(client));
            // With SO_REUSEPORT, the next connection may reach another of these listeners.
            List<Entry> listeners =
                    entries.stream().filter(entry -> entry.couldAccept(server)).toList();
            return endsHere
                    && !listeners.isEmpty()
                    && (isAdvertised
                            || listeners.stream()
                                    .allMatch(it -> it.local().getAddress().isAnyLocalAddress()))
                    && openFiles(process)
                            .containsAll(listeners.stream().map(Entry::link).toList());
        } catch (IOException | RuntimeException e) {
            log.debug("Cannot tell whether this process listens at {}: {}", server, e.toString());
            return false;
        }
    }

    private static List<Entry> entriesWithPort(Path process, int port) throws IOException {
        Path ipv4 = process.resolve("net/tcp");
        Path ipv6 = process.resolve("net/tcp6"); // A kernel without IPv6 lacks this table.
        List<Entry> entries = new ArrayList<>();
        for (Path table : Files.notExists(ipv6) ? List.of(ipv4) : List.of(ipv4, ipv6)) {
            try (Stream<String> lines = Files.lines(table)) {
                lines.skip(1)
                        .map(Entry::parse)
                        .filter(entry -> entry.local().getPort() == port)
                        .forEach(entries::add);
            }
        }
        return entries;
    }

    private static Set<String> openFiles(Path process) throws IOException {
        Set<String> links = new HashSet<>();
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path descriptor : descriptors) {
                try {
                    links.add(Files.readSymbolicLink(descriptor).toString());
                } catch (NoSuchFileException _) {
                    log.trace("Another thread has just closed {}", descriptor);
                }
            }
        }
        return links;
    }
}
