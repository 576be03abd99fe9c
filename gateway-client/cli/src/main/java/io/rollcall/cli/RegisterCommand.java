package io.rollcall.cli;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.Registration;
import io.rollcall.client.SessionListener;
import io.rollcall.net.HostPort;
import io.rollcall.process.StopSignal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "register",
        description = {
            "Lists a node until interrupted.",
            "The node never bootstraps or leads a cluster. To form a cluster, use an adapter or a client library.",
            "The certificate determines the node ID. The node is removed when the command exits.",
            "Waits for an unavailable gateway, and for a wrong clock to be corrected."
        },
        footer = "  rollcall register --credentials alpha/node-1 --ip 10.0.0.7 --port 5000")
final class RegisterCommand extends GatewayCommand implements SessionListener {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    @Option(names = "--gateway-host", paramLabel = "HOST", description = "Gateway host. Overrides --target.")
    private @Nullable String host;

    @Option(
            names = "--gateway-port",
            paramLabel = "PORT",
            defaultValue = "8090",
            description = "Gateway port, used with --gateway-host. Default: 8090.")
    private int port;

    @Option(
            names = "--node-id",
            paramLabel = "ID",
            description = "Expected node ID. The command fails if the certificate is for a different node.")
    private @Nullable Integer nodeId;

    @Option(
            names = "--ip",
            paramLabel = "ADDRESS",
            description = "Address that this node advertises to other nodes. Default: the address from which this"
                    + " machine reaches the gateway.")
    private @Nullable String address;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            defaultValue = "5000",
            description = "Port that this node advertises to other nodes. Default: 5000.")
    private int nodePort;

    @Option(
            names = "--capability",
            paramLabel = "NAME",
            split = ",",
            defaultValue = "raft,gossip,test",
            description = "Comma-separated capabilities of the node. Default: raft,gossip,test.")
    private List<String> capabilities = List.of();

    @Option(names = "--metadata", paramLabel = "KEY=VALUE", description = "Metadata entry of the node. Repeatable.")
    private Map<String, String> metadata = new LinkedHashMap<>();

    private final CountDownLatch shutdown = new CountDownLatch(1);
    private volatile boolean isTerminated;

    @Override
    public Integer call() throws Exception {
        return StopSignal.run(this::run);
    }

    private int run() throws InterruptedException {
        output.onWriteError(shutdown::countDown);
        try (GatewayClient client = host == null ? gateway.open() : gateway.open(List.of(HostPort.text(host, port)))) {
            if (nodeId != null && !client.nodeId().equals(OptionalInt.of(nodeId))) {
                throw new IllegalArgumentException("--node-id is " + nodeId + ", but the certificate "
                        + gateway.files().certificate() + " belongs to "
                        + Formats.nodeOr(client.nodeId(), "an operator or a reader"));
            }
            register(client);
            if (!output.isJson()) {
                output.line("staying registered; press Ctrl-C to leave");
            }
            shutdown.await();
            return isTerminated ? ExitCode.REFUSED : ExitCode.OK;
        }
    }

    /** Retries without a limit, because the command may start before the network, the clock or the gateway is ready. */
    private void register(GatewayClient client) throws InterruptedException {
        while (true) {
            try {
                NodeDescription node = NodeDescription.of(address == null ? client.localAddress() : address, nodePort)
                        .capabilities(capabilities.toArray(String[]::new))
                        .metadata(metadata);
                client.register(node, this, gateway.timeout());
                return;
            } catch (GatewayException e) {
                if (!e.isTransient() || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                outage(e);
                if (shutdown.await(e.retryAfter().orElse(RETRY_DELAY).toMillis(), TimeUnit.MILLISECONDS)) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void registered(Registration registration) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("event", "registered");
        json.put("node_id", registration.nodeId());
        json.put("leader_id", registration.leader().map(Node::id).orElse(null));
        json.put("members", registration.members().stream().map(Node::id).toList());
        json.put("term", registration.term());
        json.putAll(Formats.revision(registration.revision()));
        output.print(json, "node " + registration.nodeId() + " registered in epoch " + registration.epoch());
    }

    @Override
    public void credentialsExpireSoon(Path file, Instant expiresAt) {
        output.event(
                "credentials_expire_soon",
                file + " expires at " + expiresAt
                        + (gateway.enrollment().isPresent()
                                ? ", and has not been renewed; to find out why, run 'rollcall doctor' with the same credentials"
                                : "; renew it"));
    }

    @Override
    public void outage(GatewayException cause) {
        output.event("outage", Formats.outage(cause));
    }

    @Override
    public void recovered() {
        output.event("recovered", "reconnected to the gateway");
    }

    @Override
    public void replaced() {
        terminate("replaced", "another process registered as this node");
    }

    @Override
    public void removed() {
        terminate("removed", "this node was evicted or revoked");
    }

    private void terminate(String event, String text) {
        output.event(event, text);
        isTerminated = true;
        shutdown.countDown();
    }
}
