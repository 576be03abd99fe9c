package io.rollcall.server.registry;

import io.rollcall.net.HostPort;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The details that a node sends when it registers.
 *
 * @param host an IP address, IPv6 without brackets, or a host name
 * @param port 1 to 65535
 */
public record NodeDetails(String host, int port, List<String> capabilities, Map<String, String> metadata) {
    /** Begins the metadata keys of a node's ports for other uses, such as {@code port.metrics}. */
    public static final String PORT_PREFIX = "port.";

    private static final int LARGEST_PORT = 65_535;
    private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");

    /** Overhead of a string and the reference to it, on a 64-bit JVM. */
    private static final int WORD_BYTES = 56;

    /** Longer texts, in characters, are seldom the same for several nodes. */
    private static final int SHORT = 64;

    /** Larger lists and maps, in elements, are seldom the same for several nodes. */
    private static final int FEW = 16;

    private static final SharedValues<String> TEXTS = new SharedValues<>(4_096);
    private static final SharedValues<List<String>> LISTS = new SharedValues<>(512);
    private static final SharedValues<Map<String, String>> MAPS = new SharedValues<>(512);

    public NodeDetails {
        capabilities = shared(capabilities);
        metadata = shared(metadata);
    }

    private static List<String> shared(List<String> texts) {
        return LISTS.find(texts).orElseGet(() -> {
            List<String> copy = texts.stream().map(NodeDetails::shared).toList();
            boolean isSmall = copy.size() <= FEW && copy.stream().allMatch(NodeDetails::isShort);
            return isSmall ? LISTS.share(copy) : copy;
        });
    }

    private static Map<String, String> shared(Map<String, String> texts) {
        return MAPS.find(texts).orElseGet(() -> {
            Map<String, String> copy = texts.entrySet().stream()
                    .collect(Collectors.toUnmodifiableMap(
                            entry -> shared(entry.getKey()), entry -> shared(entry.getValue())));
            // By its entries: a map keeps the views that keySet() and values() make, for as long as it lives.
            boolean isSmall = copy.size() <= FEW
                    && copy.entrySet().stream().allMatch(entry -> isShort(entry.getKey()) && isShort(entry.getValue()));
            return isSmall ? MAPS.share(copy) : copy;
        });
    }

    private static String shared(String text) {
        return isShort(text) ? TEXTS.share(text) : text;
    }

    private static boolean isShort(String text) {
        return text.length() <= SHORT;
    }

    /** Returns the address, such as {@code 10.0.0.7:5000} or {@code [fd00::7]:5000}. */
    public String address() {
        return HostPort.text(host, port);
    }

    /**
     * Returns the node's port for some other use, which its metadata has under {@code port.USE}; empty: it has none.
     *
     * @param use such as {@code metrics}
     */
    public OptionalInt port(String use) {
        return parsePort(metadata.getOrDefault(PORT_PREFIX + use, ""));
    }

    /** Parses a decimal number in 1 to 65535; empty: the text is none. */
    public static OptionalInt parsePort(String text) {
        int port = PORT.matcher(text).matches() ? Integer.parseInt(text) : 0;
        return port >= 1 && port <= LARGEST_PORT ? OptionalInt.of(port) : OptionalInt.empty();
    }

    /** Returns the size of metadata, capabilities and address, in UTF-8. */
    public int bytes() {
        int bytes = bytes(host) + metadataBytes();
        for (String capability : capabilities) {
            bytes += bytes(capability);
        }
        return bytes;
    }

    /** Returns the approximate size in memory: the text and the overhead of each string. */
    int heldBytes() {
        return bytes() + WORD_BYTES * (1 + capabilities.size() + 2 * metadata.size());
    }

    /** Returns the size of keys and values, in UTF-8. */
    public int metadataBytes() {
        int bytes = 0;
        for (Map.Entry<String, String> entry : metadata.entrySet()) {
            bytes += bytes(entry.getKey()) + bytes(entry.getValue());
        }
        return bytes;
    }

    private static int bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}
