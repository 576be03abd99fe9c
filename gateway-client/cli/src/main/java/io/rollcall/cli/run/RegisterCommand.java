package io.rollcall.cli.run;

import io.rollcall.cli.connection.GatewayCommand;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.cli.output.Formats;
import io.rollcall.client.EnrollmentException;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.Registration;
import io.rollcall.client.SessionListener;
import io.rollcall.client.internal.connection.Failures;
import io.rollcall.client.internal.enrollment.Enrollment;
import io.rollcall.client.internal.enrollment.EnrollmentOptions;
import io.rollcall.client.internal.session.AdvertisedAddress;
import io.rollcall.client.internal.session.SessionEnds;
import io.rollcall.protocol.JoinToken;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "register",
        description = {
            "Lists a node until interrupted.",
            "The node never bootstraps or leads a cluster. To form a cluster, use an adapter or a client library.",
            "The certificate determines the node ID. The node deregisters when the command exits.",
            "Enrolls with ROLLCALL_JOIN_TOKEN if that is set, and then needs no directory for credentials.",
            "Waits for an unavailable gateway, and for a wrong clock to be corrected."
        },
        footer = "  rollcall register --credentials alpha/node-1 --address :5000")
public final class RegisterCommand extends GatewayCommand implements SessionListener {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private NodeOptions node = new NodeOptions();

    @Option(
            names = "--node-id",
            paramLabel = "ID",
            description = "Node ID to enroll with. The command fails if the certificate is for a different node.")
    private @Nullable Integer nodeId;

    private final CountDownLatch shutdown = new CountDownLatch(1);
    private volatile boolean isTerminated;

    @Override
    public Integer call() throws Exception {
        node.validate();
        return runNode(this::run, Duration.ZERO);
    }

    private int run() throws InterruptedException {
        output.onWriteError(shutdown::countDown);
        enroll();
        try (GatewayClient client = gateway.open()) {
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

    private void enroll() throws InterruptedException {
        if (spec.commandLine().getParseResult().hasMatchedOption("--credentials") && gateway.hasForeignCredentials()) {
            return; // As in the clients, explicit credentials take precedence over the environment.
        }
        var options = EnrollmentOptions.of(nodeId == null ? OptionalInt.empty() : OptionalInt.of(nodeId), false);
        Optional<JoinToken> token = gateway.useJoinToken(options);
        while (token.isPresent()) {
            try {
                Enrollment.in(gateway.directory(), gateway.timeout()).enroll(token.get(), options, List.of());
                return;
            } catch (EnrollmentException e) {
                if (!e.isTransient()) {
                    throw e;
                }
                output.event("outage", "waiting to enroll: " + e.getMessage());
                if (shutdown.await(RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS)) {
                    throw e;
                }
            }
        }
    }

    /** Retries without a limit, because the command may start before the network, the clock or the gateway is ready. */
    private void register(GatewayClient client) throws InterruptedException {
        while (true) {
            try {
                if (node.host().isEmpty()) {
                    // The node's address is derived from the route to the gateway. That route can still change while
                    // the network starts, for example when a VPN connects, so first wait until the gateway responds.
                    client.stats();
                }
                String host = node.host().orElseGet(client::localAddress);
                client.register(node.describe(host, text -> output.event("warning", text)), this, gateway.timeout());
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
    public void addressLost(String host) {
        output.event("warning", AdvertisedAddress.describeLoss(host));
    }

    /**
     * Ends the command if the gateway has forgotten its ephemeral node. The libraries and {@code rollcall run} keep
     * running instead, because a restored gateway gives the same answer, and that must not stop a working cluster. This
     * command runs no server, so nothing is lost when it exits.
     */
    @Override
    public void outage(GatewayException cause) {
        if (cause.hasReason(Failures.MUST_RESTART)) {
            terminate("removed", String.valueOf(cause.getMessage())); // A service manager then starts a new node.
        } else {
            output.event("outage", Formats.outage(cause));
        }
    }

    @Override
    public void recovered() {
        output.event("recovered", "reconnected to the gateway");
    }

    @Override
    public void replaced() {
        terminate("replaced", SessionEnds.REPLACED);
    }

    @Override
    public void evicted() {
        terminate("removed", "this node was evicted or revoked");
    }

    private void terminate(String event, String text) {
        output.event(event, text);
        isTerminated = true;
        shutdown.countDown();
    }
}
