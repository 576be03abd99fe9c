package io.rollcall.client;

import io.rollcall.net.BadAddressException;
import io.rollcall.net.Host;
import io.rollcall.protocol.FieldRules;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The details that a node registers with. They do not include the node's identity, which comes from the certificate.
 * Immutable. A value that the gateway would refuse as invalid causes an {@link IllegalArgumentException}.
 */
public final class NodeDescription {
    private static final FieldRules RULES = new FieldRules(IllegalArgumentException::new);

    private final String host;
    private final int port;
    private final List<String> capabilities;
    private final Map<String, String> metadata;
    private final long memberOfEpoch;
    private final boolean leaderEligible;
    private final @Nullable String run;

    private NodeDescription(
            String host,
            int port,
            List<String> capabilities,
            Map<String, String> metadata,
            long memberOfEpoch,
            boolean leaderEligible,
            @Nullable String run) {
        try {
            this.host = Host.connectable(host);
        } catch (BadAddressException e) {
            throw new IllegalArgumentException("host: " + e.getMessage(), e);
        }
        if (port < 1 || port > 65535) {
            throw new IllegalArgumentException("port: " + port + " (expected: 1 to 65535)");
        }
        if (memberOfEpoch < 0) {
            throw new IllegalArgumentException("memberOfEpoch: " + memberOfEpoch + " (expected: 0 or more)");
        }
        this.port = port;
        this.capabilities = List.copyOf(capabilities);
        this.metadata = Map.copyOf(metadata);
        this.memberOfEpoch = memberOfEpoch;
        this.leaderEligible = leaderEligible;
        this.run = run;
        RULES.checkDetails(this.capabilities, this.metadata);
    }

    /**
     * Returns a description without capabilities or metadata, for a node that does not belong to a cluster yet.
     *
     * @param host the host name or IP address at which other nodes reach this node. Brackets around an IPv6 address are
     *     optional.
     * @param port 1 to 65535
     */
    public static NodeDescription of(String host, int port) {
        return new NodeDescription(host, port, List.of(), Map.of(), 0, true, null);
    }

    /** Returns a copy with these capabilities: at most 64, each of 1 to 128 printable characters. */
    public NodeDescription capabilities(String... capabilities) {
        return new NodeDescription(host, port, List.of(capabilities), metadata, memberOfEpoch, leaderEligible, run);
    }

    /**
     * Returns a copy with this metadata: at most 64 entries and 16 KiB. A key has 1 to 128 printable characters, and a
     * value at most 1,024.
     */
    public NodeDescription metadata(Map<String, String> metadata) {
        return new NodeDescription(host, port, capabilities, metadata, memberOfEpoch, leaderEligible, run);
    }

    /**
     * Returns a copy in which the node declares that it already belongs to the cluster that was bootstrapped in
     * {@code epoch}. Use this when a node that joins through the legacy {@code GatewayDiscovery} interface restarts and
     * still has its Raft log. {@link GatewayClient#join} refuses such a description, and reads the epoch from an epoch
     * file instead.
     */
    public NodeDescription memberOfEpoch(long epoch) {
        return new NodeDescription(host, port, capabilities, metadata, epoch, leaderEligible, run);
    }

    /**
     * Returns a copy for a node that never bootstraps the cluster, is never its leader, and does not count as a member
     * (B8). {@link GatewayClient#register} applies this setting automatically.
     */
    public NodeDescription notLeaderEligible() {
        return new NodeDescription(host, port, capabilities, metadata, memberOfEpoch, false, run);
    }

    /**
     * Returns a copy for a member of the named run, such as one repetition of an experiment. The member joins only
     * members of that run, and its views omit the nodes of other runs. While another run is in progress, it waits
     * (B10). A run requires {@link GatewayClient#join} without an epoch file, and the bootstrap policy
     * {@code when-empty}.
     *
     * @param name 1 to 128 ASCII letters, digits or any of {@code .,:=+-_/@}
     */
    public NodeDescription run(String name) {
        RULES.checkRun(name);
        return new NodeDescription(host, port, capabilities, metadata, memberOfEpoch, leaderEligible, name);
    }

    /** Returns the name of the node's run, or empty for the unnamed run. */
    public Optional<String> run() {
        return Optional.ofNullable(run);
    }

    /** Returns the host in its canonical form, in which an IPv6 address has no brackets. */
    public String host() {
        return host;
    }

    /** Returns the port at which other nodes reach this node. */
    public int port() {
        return port;
    }

    /** Returns the capabilities, as an unmodifiable list. */
    public List<String> capabilities() {
        return capabilities;
    }

    /** Returns the metadata, as an unmodifiable map. */
    public Map<String, String> metadata() {
        return metadata;
    }

    /** Returns the epoch of the cluster that the node already belongs to, or 0 if there is none. */
    public long memberOfEpoch() {
        return memberOfEpoch;
    }

    /** Returns whether the node can bootstrap or lead the cluster. */
    public boolean leaderEligible() {
        return leaderEligible;
    }

    private List<Object> values() {
        return List.of(host, port, capabilities, metadata, memberOfEpoch, leaderEligible, run().orElse(""));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeDescription that && values().equals(that.values());
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    @Override
    public String toString() {
        return "NodeDescription" + values();
    }
}
