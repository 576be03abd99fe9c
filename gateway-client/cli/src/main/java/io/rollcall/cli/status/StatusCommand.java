package io.rollcall.cli.status;

import io.rollcall.admin.ClusterTypes.NodeCounts;
import io.rollcall.admin.ClusterTypes.Status;
import io.rollcall.admin.EventTypes.Incident;
import io.rollcall.admin.EventTypes.IncidentList;
import io.rollcall.admin.EventTypes.RunList;
import io.rollcall.admin.NamespaceTypes.NamespaceList;
import io.rollcall.admin.NamespaceTypes.NamespaceSummary;
import io.rollcall.admin.NamespaceTypes.UnservedNamespace;
import io.rollcall.admin.NodeTypes.Node;
import io.rollcall.admin.NodeTypes.NodeDetails;
import io.rollcall.admin.NodeTypes.NodeList;
import io.rollcall.cli.connection.AdminClient;
import io.rollcall.cli.connection.ClusterJson;
import io.rollcall.cli.connection.EitherPortCommand;
import io.rollcall.cli.connection.NamespacedCommand;
import io.rollcall.cli.connection.NodeJson;
import io.rollcall.cli.connection.Reply;
import io.rollcall.cli.node.NodeDetailsText;
import io.rollcall.cli.output.AdminException;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.cli.output.Formats;
import io.rollcall.cli.output.Json;
import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Stats;
import io.rollcall.process.ClassCache;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "status",
        description = {
            "Shows the health of all clusters, or the details of one cluster or node.",
            "Prints one line per cluster, worst first, and counts the empty ones, and the healthy ones if there are more than ten. With NAMESPACE or --credentials, prints the reasons, the next step and the members, and with NAMESPACE also the latest runs. Text in quotes comes from a node."
        },
        footer = {
            "  rollcall status",
            "  rollcall status orders --wait 5m --nodes 3",
            "  rollcall status orders 3",
            "  rollcall status orders --events",
            "  rollcall status --since 24h",
            "  rollcall status --credentials node --json"
        })
public final class StatusCommand extends EitherPortCommand.OnCluster {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration LAST_REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private static final int EVENTS_OF_A_NODE = 10;
    private static final int LATEST_EVENTS = 200;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NODE",
            description = "ID of a node. Prints the node's details and its latest events.")
    private @Nullable Integer node;

    @Option(
            names = "--events",
            description = "Instead of the present health, lists the latest " + LATEST_EVENTS
                    + " events of NAMESPACE or NODE, oldest first. With --since, lists all within that time.")
    private boolean listsEvents;

    @Option(
            names = "--updates",
            description =
                    "With --events, also lists the changes of nothing but a node's metadata. JSON always has them.")
    private boolean listsUpdates;

    @Option(
            names = "--check",
            description =
                    "Exits with 6 unless the cluster is healthy, or all clusters are healthy or empty. For all clusters, skips the faults of muted and throwaway namespaces.")
    private boolean isChecked;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description =
                    "Like --check, but ignores mutes, and first waits up to this long, also through an outage of the gateway. The last request gets 5s more.")
    private @Nullable Duration wait;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description =
                    "Like --check, but also requires N ready nodes, because a new cluster is healthy with its first member.")
    private int minReady;

    @Option(
            names = "--since",
            paramLabel = "DURATION",
            description =
                    "Instead of the present health, lists when clusters were down or degraded within this time, and why. Requires admin.json.")
    private @Nullable Duration since;

    @Override
    public Integer call() throws Exception {
        if (listsEvents) {
            return listEvents();
        } else if (listsUpdates) {
            throw new IllegalArgumentException("--updates requires --events");
        } else if (node != null) {
            return showNode();
        } else if (since != null) {
            return listIncidents(since);
        } else if (wait == null) {
            return show();
        }
        // Run the requests on another thread, so that --wait is a hard limit. Their own timeouts and retries could
        // exceed it by more than a minute.
        FutureTask<Integer> task = new FutureTask<>(this::show);
        Thread.ofPlatform().name("status").start(task);
        try {
            return task.get(wait.plus(LAST_REQUEST_TIMEOUT).toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            throw new AdminException(
                    ExitCode.UNREACHABLE,
                    "the gateway did not respond before --wait ended; check that it is running and reachable");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new CompletionException(e.getCause());
        } finally {
            task.cancel(true);
        }
    }

    /** Refuses the options that apply only to a cluster's present health, or only to the node port. */
    private void refuseOtherOptions(String argument) {
        Stream.concat(Stream.of("--check", "--wait", "--nodes").filter(this::isGiven), nodePortOption().stream())
                .findFirst()
                .ifPresent(option -> {
                    throw new IllegalArgumentException(argument + " cannot be combined with " + option);
                });
    }

    private static Instant startOf(Duration period) {
        return Instant.ofEpochSecond(Math.max(0, Instant.now().getEpochSecond() - period.toSeconds()));
    }

    private int showNode() {
        refuseOtherOptions("NODE");
        if (since != null) {
            throw new IllegalArgumentException("with NODE, --since requires --events");
        }
        AdminClient api = client();
        Reply<NodeDetails> details = api.get(path("nodes/" + node), NodeDetails.class);
        if (output.isJson()) {
            output.json(Formats.withAge(details, api.age()));
        } else {
            new NodeDetailsText(output).print(details.value());
            output.line("");
            eventLister(api).printRecent(EVENTS_OF_A_NODE);
        }
        return ExitCode.OK;
    }

    private int listEvents() {
        refuseOtherOptions("--events");
        if (namespace().isEmpty()) {
            throw new IllegalArgumentException("--events requires the argument NAMESPACE");
        }
        AdminClient api = client();
        EventLister lister = eventLister(api);
        if (since == null) {
            lister.readLatest(LATEST_EVENTS);
        } else {
            lister.readSince(startOf(since));
        }
        if (lister.isEmpty()) {
            // Fail for an unknown namespace. Do not check that first, because a deleted namespace still has events.
            api.get(path("status"), Status.class);
        }
        lister.print();
        return ExitCode.OK;
    }

    /** Selects the kinds of events that the console lists by default. JSON has every record of those kinds. */
    private EventLister eventLister(AdminClient api) {
        String filter = "kind=activity&namespace="
                + NamespacedCommand.segment(namespace().orElseThrow())
                + (node == null ? "" : "&node=" + node)
                + (output.isJson() ? "" : "&view=history&fold=true&updates=" + listsUpdates);
        return new EventLister(api, output, filter);
    }

    private int listIncidents(Duration period) {
        refuseOtherOptions("--since");
        Instant from = startOf(period);
        Reply<IncidentList> list = client().get(
                        (namespace().isPresent() ? path("incidents") : "/incidents") + "?from=" + from,
                        IncidentList.class);
        if (output.isJson()) {
            list.items("incidents", Incident.class).forEach(output::json);
        } else {
            new StatusText(output).printIncidents(list.value(), from);
        }
        if (list.value().hasOlder()) {
            output.warn("older incidents are omitted; name a NAMESPACE to see all of its incidents", Map.of());
        }
        return ExitCode.OK;
    }

    private int show() throws Exception {
        boolean isForAll = namespace().isEmpty()
                && nodePortOption().isEmpty()
                && (isGiven("--admin") || !gateway.hasCredentials());
        if (isGiven("--nodes") && (isForAll || minReady < 1)) {
            throw new IllegalArgumentException("--nodes must be at least 1, and requires NAMESPACE or --credentials");
        }
        if (!isForAll) {
            return super.call();
        }
        AdminClient api = client();
        Reply<NamespaceList> all = await(
                () -> api.get("/namespaces?order=severity", NamespaceList.class),
                list -> unhealthy(list.value()).isEmpty(),
                list -> "these clusters to become healthy or empty: " + String.join(", ", unhealthy(list.value())));
        List<String> damaged = damaged(all.value());
        if (output.isJson()) {
            damaged.forEach(name ->
                    output.json(Formats.withAge(Json.object().put("name", name).put("health", "unknown"), api.age())));
            all.items("namespaces", NamespaceSummary.class)
                    .forEach(cluster -> output.json(Formats.withAge(cluster, api.age())));
        } else {
            new StatusText(output).printAll(all.value(), damaged);
        }
        ClassCache.markLoaded("admin");
        return exitCode;
    }

    @Override
    protected void run(AdminClient api) {
        Reply<Status> status = await(
                () -> api.get(path("status"), Status.class),
                reply -> isHealthy(
                        reply.value().cluster().health(),
                        reply.value().cluster().nodes()),
                _ -> describeGoal());
        print(status, () -> api.get(path("nodes"), NodeList.class).value().nodes(), api.age());
        if (!output.isJson() && status.value().cluster().epoch() > 1) {
            new StatusText(output)
                    .printRuns(api.get(path("runs"), RunList.class).value().runs());
        }
    }

    @Override
    protected void run(GatewayClient client) throws InterruptedException {
        ClusterJson.Summary summary = await(
                () -> {
                    // Call stats() only for its side effect: the client fails over to another gateway if its current
                    // one has stale state (R2).
                    client.stats();
                    return ClusterJson.summary(client);
                },
                cluster -> isHealthy(cluster.health(), cluster.nodes()),
                _ -> describeGoal());
        Stats stats = stats(client);
        ClusterView view = snapshot(client);
        print(
                new Reply<>(ClusterJson.status(client.namespace(), view, stats, summary), Status.class),
                () -> NodeJson.all(view, summary),
                stats.age());
    }

    private void print(Reply<Status> status, Supplier<List<Node>> nodes, Duration age) {
        if (output.isJson()) {
            output.json(Formats.withAge(status, age));
        } else {
            new StatusText(output)
                    .printOne(status.value(), nodes.get(), namespace().isPresent());
        }
        int ready = status.value().cluster().nodes().ready();
        if (ready < minReady) {
            int missing = minReady - ready;
            output.note(missing + " of the " + minReady + " required nodes " + (missing == 1 ? "is" : "are")
                    + " missing or not ready.");
        }
    }

    private boolean isHealthy(String health, NodeCounts nodes) {
        return health.equals("healthy") && nodes.ready() >= minReady;
    }

    private String describeGoal() {
        return "the cluster to be healthy" + (minReady > 1 ? " with " + minReady + " ready nodes" : "");
    }

    /** A script that waits needs the clusters to work, so a mute applies only to {@code --check}. */
    private boolean passes(NamespaceSummary namespace) {
        boolean isMuted = wait == null && namespace.faultsMuted();
        return namespace.cluster().health().matches(isMuted ? "healthy|empty|degraded|down" : "healthy|empty");
    }

    private List<String> unhealthy(NamespaceList all) {
        Stream<String> failing = all.namespaces().stream()
                .filter(namespace -> !passes(namespace))
                .map(NamespaceSummary::name);
        return Stream.concat(damaged(all).stream(), failing).toList();
    }

    /** Returns the damaged namespaces, of which the gateway knows nothing but the names. */
    private static List<String> damaged(NamespaceList all) {
        return all.unserved().stream()
                .filter(namespace -> namespace.cause().equals("damaged"))
                .map(UnservedNamespace::name)
                .toList();
    }

    /**
     * Calls {@code read} repeatedly until it returns a healthy status or the time given by {@code --wait} has elapsed.
     * Returns the last result, and sets the command's exit code accordingly.
     *
     * @param awaited describes what an unhealthy result lacks
     */
    private <T> T await(Supplier<T> read, Predicate<T> isHealthy, Function<T, String> awaited) {
        long start = System.nanoTime();
        boolean hasResponded = false;
        BooleanSupplier isOver = () -> wait == null
                || Thread.currentThread().isInterrupted()
                || wait.compareTo(Duration.ofNanos(System.nanoTime() - start)) <= 0;
        while (true) {
            try {
                T result = read.get();
                if (isHealthy.test(result)) {
                    return result;
                }
                if (wait != null && !hasResponded) {
                    hasResponded = true;
                    output.note("The gateway is ready. Waiting for " + awaited.apply(result) + "...");
                }
                if (isOver.getAsBoolean()) {
                    exitCode = isChecked || wait != null || minReady > 0 ? ExitCode.CHECK_FAILED : ExitCode.OK;
                    return result;
                }
            } catch (AdminException | GatewayException e) {
                if (isOver.getAsBoolean() || !isOutage(e)) {
                    throw e;
                }
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private static boolean isOutage(RuntimeException failure) {
        return (failure instanceof GatewayException call && call.isTransient())
                || (failure instanceof AdminException request && request.exitCode() == ExitCode.UNREACHABLE);
    }
}
