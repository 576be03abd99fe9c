package io.rollcall.demo;

import io.rollcall.client.CredentialsException;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayClientBuilder;
import io.rollcall.client.GatewayException;
import io.rollcall.client.LeaderReport;
import io.rollcall.client.Leadership;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.NodeSession;
import io.rollcall.client.Registration;
import io.rollcall.client.SessionListener;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The main class of one demo node. The node registers with the gateway and takes part in a toy leader {@link Election}.
 */
@Command(
        name = "demo-node",
        mixinStandardHelpOptions = true,
        description = "Runs a node that registers with the gateway and takes part in a toy election.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success",
            "1:the gateway refused the node or was unavailable for too long",
            "2:invalid arguments or credentials",
            "3:the node was replaced by another process or removed"
        })
public final class DemoNode implements Callable<Integer> {

    private static final Logger log = LoggerFactory.getLogger(DemoNode.class);
    private static final int EXIT_SESSION_ENDED = 3;

    @Option(
            names = "--target",
            split = ",",
            defaultValue = "localhost:8090",
            description = "Comma-separated gateway addresses. Default: ${DEFAULT-VALUE}.")
    private List<String> targets = List.of();

    @Option(
            names = "--certs",
            required = true,
            description = "Directory with cert.pem, key.pem and token.jwt, such as dev-certs/alpha/node-1.")
    private Path certs = Path.of("");

    @Option(
            names = "--ca",
            description =
                    "CA file for verifying the gateway. Default: ca.pem in the --certs directory or, if that file is"
                            + " missing, ../../gateway/ca.pem relative to the same directory.")
    private @Nullable Path ca;

    @Option(
            names = "--host",
            defaultValue = "127.0.0.1",
            description = "Host to advertise to other nodes. Default: ${DEFAULT-VALUE}.")
    private String host = "";

    @Option(names = "--port", required = true, description = "Port to advertise. The demo node does not listen on it.")
    private int port;

    @Option(
            names = "--stop-with-stdin",
            description = "Exits when standard input is closed, as happens when the parent process dies.")
    private boolean stopWithStdin;

    private final CountDownLatch sessionEnded = new CountDownLatch(1);
    private volatile String label = "";
    private volatile boolean isExiting;

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new DemoNode()).setExpandAtFiles(false).execute(arguments));
    }

    @Override
    public Integer call() throws InterruptedException {
        try (GatewayClient client = client()) {
            int id = client.nodeId()
                    .orElseThrow(() -> new IllegalArgumentException(certs + " does not contain a node's credentials"));
            label = client.namespace() + "/" + id;
            Thread shutdownHook = new Thread(() -> leave(client), "leave");
            Runtime.getRuntime().addShutdownHook(shutdownHook);
            if (stopWithStdin) {
                ParentWatch.runOnEof(System.in, () -> System.exit(0));
            }
            NodeDescription node = NodeDescription.of(host, port)
                    .capabilities("raft", "demo")
                    .metadata(
                            Map.of("pid", Long.toString(ProcessHandle.current().pid())));
            NodeSession session = client.register(node, new EventPrinter());
            runElections(client, session, new Election(id));
            return EXIT_SESSION_ENDED;
        } catch (GatewayException e) {
            print("giving up: " + e.getMessage());
            return CommandLine.ExitCode.SOFTWARE;
        } catch (CredentialsException | IllegalArgumentException e) {
            print(String.valueOf(e.getMessage()));
            return CommandLine.ExitCode.USAGE;
        } catch (IllegalStateException e) {
            if (!isExiting) {
                throw e;
            }
            return CommandLine.ExitCode.OK; // The shutdown hook has closed the client between two calls.
        }
    }

    private void leave(GatewayClient client) {
        isExiting = true;
        client.close();
    }

    private GatewayClient client() {
        GatewayClientBuilder builder = GatewayClient.builder().targets(targets);
        return builder.credentials(
                        ca == null ? NodeCredentials.fromDirectory(certs) : NodeCredentials.fromDirectory(certs, ca))
                .build();
    }

    /**
     * Polls the gateway twice per heartbeat interval to find out which node is the leader. If this node wins an
     * election, it reports itself to the gateway as the new leader. Returns when this node is replaced or removed.
     */
    private void runElections(GatewayClient client, NodeSession session, Election election)
            throws InterruptedException {
        Duration pollInterval = session.registration().heartbeatInterval().dividedBy(2);
        Duration delay = pollInterval;
        while (!sessionEnded.await(delay.toMillis(), TimeUnit.MILLISECONDS)) {
            delay = pollInterval;
            try {
                Leadership leadership = client.leader();
                if (election.shouldClaim(leadership, client.nodes().nodes(), session.isBootstrap())) {
                    claim(session, leadership.term() + 1);
                } else if (leadership.leader().isPresent()) {
                    session.markJoined();
                }
            } catch (GatewayException e) {
                // EventPrinter already reports gateway outages to the user, so log the failure only at debug level and
                // retry at the next poll.
                log.debug("{} failed to poll the namespace", label, e);
                delay = e.retryAfter()
                        .filter(retryAfter -> retryAfter.compareTo(pollInterval) > 0)
                        .orElse(pollInterval);
            }
        }
    }

    private void claim(NodeSession session, long term) {
        LeaderReport report = session.reportLeader(session.nodeId(), OptionalLong.of(term));
        print(report.accepted() ? "became leader in term " + term : "lost the election for term " + term);
    }

    private void print(String message) {
        System.out.println((label.isEmpty() ? certs.toString() : label) + ": " + message);
    }

    /** Prints session events to standard output. */
    private final class EventPrinter implements SessionListener {
        @Override
        public void registered(Registration registration) {
            print("registered in epoch " + registration.epoch()
                    + (registration.bootstrap()
                            ? ", bootstrapping the cluster"
                            : ", joining " + registration.members().size() + " other nodes"));
        }

        @Override
        public void outage(GatewayException cause) {
            print("gateway unavailable, retrying: " + cause.getMessage());
        }

        @Override
        public void recovered() {
            print("reconnected to the gateway");
        }

        @Override
        public void replaced() {
            print("replaced by another process, exiting");
            sessionEnded.countDown();
        }

        @Override
        public void removed() {
            print("removed from the namespace, exiting");
            sessionEnded.countDown();
        }
    }
}
