package io.rollcall.cli.run;

import io.rollcall.client.NodeDescription;
import io.rollcall.net.BadAddressException;
import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import io.rollcall.protocol.FieldRules;
import io.rollcall.protocol.SupervisorStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** The options with which {@code register} and {@code run} describe their node. */
final class NodeOptions {
    @Option(
            names = "--address",
            paramLabel = "[HOST]:PORT",
            required = true,
            description = "Where others reach the node, such as :5000, 10.0.0.7:5000 or [fd00::7]:5000. Default host:"
                    + " the IP address from which this machine reaches Rollcall.")
    private String address = "";

    @Option(names = "--capability", paramLabel = "NAME", split = ",", description = "Capabilities of the node.")
    private List<String> capabilities = new ArrayList<>();

    @Option(names = "--metadata", paramLabel = "KEY=VALUE", description = "Metadata entry of the node. Repeatable.")
    private Map<String, String> metadata = new LinkedHashMap<>();

    /**
     * Validates the options. Call this method first, so that a mistake is reported before the command waits for the
     * gateway or uses up a join token.
     */
    void validate() {
        if (!address.matches("(\\[.*]|[^:]*):\\d+") || port() == 0) {
            throw new IllegalArgumentException("--address: '" + address
                    + "' (expected: :PORT or HOST:PORT, with a port from 1 to 65535 and an IPv6 address in brackets)");
        }
        host().ifPresent(NodeOptions::advertisable);
        new FieldRules(IllegalArgumentException::new).checkDetails(capabilities, metadata);
        if (metadata.keySet().stream().anyMatch(key -> key.startsWith(SupervisorStatus.PREFIX))) {
            throw new IllegalArgumentException("--metadata: keys that start with 'rollcall.' are reserved");
        }
    }

    /** Returns the host of {@code --address}, or empty if the option has only a port, as in {@code :5000}. */
    Optional<String> host() {
        return Optional.of(address.substring(0, address.lastIndexOf(':'))).filter(host -> !host.isEmpty());
    }

    private int port() {
        return HostPort.parsePort(address.substring(address.lastIndexOf(':') + 1))
                .orElse(0);
    }

    /**
     * Returns the description with which the node registers. If {@code --address} gives only a port, {@code host} was
     * detected automatically, and may be a loopback address that other machines cannot reach. This method then warns
     * instead of failing, because the whole cluster may run on one machine.
     */
    NodeDescription describe(String host, Consumer<String> warnings) {
        if (host().isEmpty() && Host.isLoopback(host)) {
            warnings.accept("other machines cannot reach this node at the loopback address " + host
                    + "; if they need to, pass --address HOST" + address);
        }
        return NodeDescription.of(advertisable(host), port())
                .capabilities(capabilities.toArray(String[]::new))
                .metadata(metadata);
    }

    private static String advertisable(String host) {
        try {
            return Host.advertisable(host);
        } catch (BadAddressException e) {
            throw new IllegalArgumentException("--address needs a host other than " + e.getMessage(), e);
        }
    }
}
