package io.rollcall.demo;

import io.rollcall.client.CredentialsException;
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
 * Runs demo nodes in several namespaces. Each node is a separate process. Periodically kills a node and restarts it a
 * few seconds later.
 *
 * <p>A single thread starts and kills the node processes. Each node process exits when its standard input is closed, so
 * the nodes never outlive the fleet's process.
 */
@Command(
        name = "demo-fleet",
        mixinStandardHelpOptions = true,
        description = "Runs demo nodes in several namespaces. Kills and restarts one node every 20 to 40 s.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"2:invalid arguments or credentials", "130:interrupted by Ctrl-C", "143:terminated by SIGTERM"})
public final class DemoFleet implements Callable<Integer> {

    @Option(
            names = "--target",
            split = ",",
            defaultValue = "localhost:8090",
            description = "Comma-separated gateway addresses. Default: ${DEFAULT-VALUE}.")
    private List<String> targets = List.of();

    @Option(names = "--certs", required = true, description = "Directory created by scripts/dev-certs.")
    private Path certs = Path.of("");

    @Option(
            names = "--ca",
            description = "CA file for verifying the gateway. Default: gateway/ca.pem in the --certs directory.")
    private @Nullable Path ca;

    @Option(
            names = "--namespaces",
            split = ",",
            defaultValue = "alpha,beta",
            description = "Comma-separated namespaces to start nodes in. Default: ${DEFAULT-VALUE}.")
    private List<String> namespaces = List.of();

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
    public Integer call() throws InterruptedException {
        if (nodesPerNamespace < 1 || nodesPerNamespace > 100) {
            System.err.println("--nodes-per-namespace: " + nodesPerNamespace + " (expected: 1 to 100)");
            return CommandLine.ExitCode.USAGE;
        }
        Path caFile = ca == null ? certs.resolve("gateway").resolve("ca.pem") : ca;
        List<NodeProcess> nodes = new ArrayList<>();
        for (int id = 1; id <= nodesPerNamespace; id++) {
            for (String namespace : namespaces) {
                Path directory = NodeProcess.directory(certs, namespace, id);
                if (!Files.isDirectory(directory)) {
                    System.err.println(directory + " does not exist; create it with scripts/dev-certs " + certs
                            + " --namespace " + namespace + ":1-" + nodesPerNamespace);
                    return CommandLine.ExitCode.USAGE;
                }
                nodes.add(new NodeProcess(namespace, id, targets, certs, caFile));
            }
        }
        try (LeaderLookup leaders = new LeaderLookup(targets, certs, caFile, namespaces)) {
            Random random = seed == null ? new Random() : new Random(seed);
            Fleet fleet = new Fleet(nodes, leaders, new FailureSchedule(random), noKill);
            Runtime.getRuntime().addShutdownHook(new Thread(fleet::stop, "fleet-shutdown"));
            fleet.run();
            return CommandLine.ExitCode.OK;
        } catch (CredentialsException | IllegalArgumentException e) {
            System.err.println(e.getMessage());
            return CommandLine.ExitCode.USAGE;
        }
    }
}
