package io.rollcall.demo;

import io.rollcall.client.CredentialsException;
import io.rollcall.client.GatewayException;
import io.rollcall.process.StopSignal;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs a Ratis group and a JGroups cluster. Each node is a separate process. Periodically kills a node and restarts it
 * a few seconds later.
 *
 * <p>A single thread starts and kills the node processes. Each node process exits when its standard input is closed, so
 * the nodes never outlive the fleet's process.
 */
@Command(
        name = "demo-fleet",
        mixinStandardHelpOptions = true,
        description = "Runs a Ratis group in the namespace alpha and a JGroups cluster in beta."
                + " Kills and restarts one node every 20 to 40 s.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:stopped by SIGTERM or Ctrl-C",
            "1:the gateway refused a call or is unavailable",
            "2:invalid arguments or credentials"
        })
public final class DemoFleet implements Callable<Integer> {
    private static final int FIRST_PORT = 5001;

    @Option(
            names = "--target",
            split = ",",
            defaultValue = "localhost:8090",
            description = "Comma-separated gateway addresses. Default: ${DEFAULT-VALUE}.")
    private List<String> targets = List.of();

    @Option(names = "--certs", required = true, description = "Directory created by scripts/dev-certs.")
    private Path certs = Path.of("");

    @Option(names = "--storage", required = true, description = "Empty directory for the Raft logs.")
    private Path storage = Path.of("");

    @Option(
            names = "--nodes-per-namespace",
            defaultValue = "3",
            description = "Number of nodes per namespace, 1 to 100. Default: ${DEFAULT-VALUE}.")
    private int nodesPerNamespace;

    @Option(names = "--no-kill", description = "Does not kill any nodes.")
    private boolean noKill;

    @Option(names = "--seed", description = "Seed that determines which nodes are killed and when. Default: random.")
    private @Nullable Long seed;

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new DemoFleet()).setExpandAtFiles(false).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        return StopSignal.run(this::run);
    }

    private int run() throws IOException, InterruptedException {
        if (nodesPerNamespace < 1 || nodesPerNamespace > 100) {
            System.err.println("--nodes-per-namespace: " + nodesPerNamespace + " (expected: 1 to 100)");
            return CommandLine.ExitCode.USAGE;
        }
        List<NodeProcess> nodes = new ArrayList<>();
        int port = FIRST_PORT - 1;
        for (Framework framework : Framework.values()) {
            String namespace = framework.namespace();
            for (int id = 1; id <= nodesPerNamespace; id++) {
                Path directory = NodeProcess.directory(certs, namespace, id);
                if (!Files.isDirectory(directory)) {
                    System.err.println(directory + " does not exist; create it with scripts/dev-certs " + certs
                            + " --namespace " + namespace + ":1-" + nodesPerNamespace);
                    return CommandLine.ExitCode.USAGE;
                }
                port = freePortAbove(port);
                nodes.add(new NodeProcess(framework, id, port, targets, certs, storage));
            }
        }
        try (Operator operator = new Operator(targets, certs)) {
            Random random = seed == null ? new Random() : new Random(seed);
            Fleet fleet = new Fleet(nodes, operator, new FailureSchedule(random), noKill);
            try {
                fleet.run();
            } finally {
                fleet.stop();
            }
            return CommandLine.ExitCode.OK;
        } catch (CredentialsException | IllegalArgumentException e) {
            System.err.println(e.getMessage());
            return CommandLine.ExitCode.USAGE;
        } catch (GatewayException e) {
            System.err.println("cannot start the demo nodes: " + e.getMessage());
            return CommandLine.ExitCode.SOFTWARE;
        }
    }

    private static int freePortAbove(int port) throws IOException {
        for (int candidate = port + 1; ; candidate++) {
            try (ServerSocket socket = new ServerSocket(candidate, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (BindException e) {
                System.out.println("skipping the port " + candidate + ": " + e.getMessage());
            }
        }
    }
}
