package io.rollcall.server.registry;

import io.rollcall.net.HostPort;
import io.rollcall.protocol.SupervisorStatus;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The details that a node sends when it registers.
 *
 * @param host a host name or an IP address; IPv6 addresses have no brackets
 * @param port the node's port, from 1 to 65535
 * @param clientVersion the Rollcall version of the node's client, or null if it sent none
 * @param run the name of the node's run, or null for the unnamed run (B10)
 * @param sourceAddress the IP address from which the gateway received these details, or null if it is unknown. It is
 *     only for display to administrators, and the node port never reveals it
 * @param process the node's process, or null if its client cannot identify it
 */
public record NodeDetails(
        String host,
        int port,
        List<String> capabilities,
        Map<String, String> metadata,
        @Nullable String clientVersion,
        @Nullable String run,
        @Nullable String sourceAddress,
        @Nullable NodeProcess process) {
    public static final int MAX_VERSION_LENGTH = 64;

    /** The prefix of metadata keys that declare a node's additional ports, such as {@code port.metrics}. */
    public static final String PORT_PREFIX = "port.";

    /** The memory overhead of a string and a reference to it, on a 64-bit JVM. */
    private static final int STRING_OVERHEAD_BYTES = 56;

    /**
     * The maximum length of an interned string, in characters. Longer strings are rarely the same on several nodes, so
     * interning them would save little memory.
     */
    private static final int MAX_INTERNED_LENGTH = 64;

    /**
     * The maximum number of elements in an interned list or map. Larger collections are rarely the same on several
     * nodes, so interning them would save little memory.
     */
    private static final int MAX_INTERNED_ELEMENTS = 16;

    private static final BoundedInterner<String> STRINGS = new BoundedInterner<>(4_096);
    private static final BoundedInterner<List<String>> LISTS = new BoundedInterner<>(512);
    private static final BoundedInterner<Map<String, String>> MAPS = new BoundedInterner<>(512);

    public NodeDetails {
        capabilities = intern(capabilities);
        metadata = intern(metadata);
        clientVersion = clientVersion == null ? null : intern(clientVersion);
        run = run == null ? null : intern(run);
        // Without NAT, the source address often equals the host. Use one string for both to save memory.
        sourceAddress = host.equals(sourceAddress) ? host : sourceAddress;
    }

    public NodeDetails(String host, int port, List<String> capabilities, Map<String, String> metadata) {
        this(host, port, capabilities, metadata, null, null, null, null);
    }

    public NodeDetails inRun(@Nullable String name) {
        return new NodeDetails(host, port, capabilities, metadata, clientVersion, name, sourceAddress, process);
    }

    public NodeDetails withSourceAddress(@Nullable String source) {
        return new NodeDetails(host, port, capabilities, metadata, clientVersion, run, source, process);
    }

    public NodeDetails inProcess(@Nullable NodeProcess owner) {
        return new NodeDetails(host, port, capabilities, metadata, clientVersion, run, sourceAddress, owner);
    }

    /** Returns these details with the address, the capabilities and the metadata of {@code update}. */
    NodeDetails updatedBy(NodeDetails update) {
        return new NodeDetails(
                update.host,
                update.port,
                update.capabilities,
                update.metadata,
                clientVersion,
                run,
                sourceAddress,
                process);
    }

    /**
     * Returns whether {@code other} has the same details as this object, ignoring the source address and the process. A
     * retried registration may arrive through another NAT address or load balancer, and that difference alone must not
     * cause a write to the store. Similarly, a restart is a minor change, although its process is another one.
     */
    boolean isRepeatedBy(NodeDetails other) {
        return host.equals(other.host)
                && port == other.port
                && capabilities.equals(other.capabilities)
                && metadata.equals(other.metadata)
                && Objects.equals(clientVersion, other.clientVersion)
                && Objects.equals(run, other.run);
    }

    private static List<String> intern(List<String> texts) {
        return LISTS.find(texts).orElseGet(() -> {
            List<String> copy = texts.stream().map(NodeDetails::intern).toList();
            boolean isSmall =
                    copy.size() <= MAX_INTERNED_ELEMENTS && copy.stream().allMatch(NodeDetails::isShort);
            return isSmall ? LISTS.intern(copy) : copy;
        });
    }

    private static Map<String, String> intern(Map<String, String> texts) {
        return MAPS.find(texts).orElseGet(() -> {
            Map<String, String> copy = new HashMap<>();
            boolean isSmall = texts.size() <= MAX_INTERNED_ELEMENTS;
            for (Map.Entry<String, String> entry : texts.entrySet()) {
                copy.put(intern(entry.getKey()), intern(entry.getValue()));
                isSmall &= isShort(entry.getKey()) && isShort(entry.getValue());
            }
            return isSmall ? MAPS.intern(Map.copyOf(copy)) : Map.copyOf(copy);
        });
    }

    private static String intern(String text) {
        return isShort(text) ? STRINGS.intern(text) : text;
    }

    private static boolean isShort(String text) {
        return text.length() <= MAX_INTERNED_LENGTH;
    }

    /** Returns the address, such as {@code 10.0.0.7:5000} or {@code [fd00::7]:5000}. */
    public String address() {
        return HostPort.text(host, port);
    }

    /**
     * Returns the additional port that the node declares for the given purpose, or empty if there is none.
     *
     * @param use the purpose of the port. For example, "metrics" selects the metadata key {@code port.metrics}
     */
    public OptionalInt port(String use) {
        return HostPort.parsePort(metadata.getOrDefault(PORT_PREFIX + use, ""));
    }

    /** Returns the node's own explanation of why it is not ready, limited in length, or an empty string (H2). */
    public String explanation() {
        return SupervisorStatus.of(metadata).message();
    }

    /**
     * Returns the TCP port at which other nodes check whether this node is still running (B4). That is the registered
     * port, unless the node declares another one, for example because its own protocol uses UDP.
     */
    int probePort() {
        return port("probe").orElse(port);
    }

    String probeAddress() {
        return HostPort.text(host, probePort());
    }

    /** Returns the total size of the metadata, capabilities and host, in UTF-8 bytes. */
    public int bytes() {
        int bytes = bytes(host) + metadataBytes();
        for (String capability : capabilities) {
            bytes += bytes(capability);
        }
        return bytes;
    }

    /** Returns the approximate size in memory, which is the text plus the overhead of each string. */
    public int estimatedBytes() {
        // Count the client version string at its maximum length, not its actual length. Otherwise, a client that was
        // upgraded to a longer version string would need more memory than before, and its registration would be refused
        // if the namespace had used up its memory budget.
        int version = clientVersion == null ? 0 : STRING_OVERHEAD_BYTES + MAX_VERSION_LENGTH;
        int runBytes = run == null ? 0 : STRING_OVERHEAD_BYTES + run.length();
        return bytes() + version + runBytes + STRING_OVERHEAD_BYTES * (1 + capabilities.size() + 2 * metadata.size());
    }

    /** Returns the total size of the metadata keys and values, in UTF-8 bytes. */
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
