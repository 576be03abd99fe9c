package io.rollcall.cli.connection;

import io.rollcall.cli.output.AdminException;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.client.ClusterView;
import io.rollcall.client.ClusterWatch;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Stats;
import io.rollcall.process.ClassCache;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * A command that can reach the gateway through either of two ports. With a NAMESPACE argument, it calls the
 * administration API, using the file {@code admin.json}. Without that argument, it calls the gRPC port for nodes (the
 * node port), using {@code --credentials}.
 *
 * <p>In both cases, the command prints the administration API's records.
 */
public abstract class EitherPortCommand extends AdminCommand {

    /** A command whose only argument is the optional namespace. */
    public abstract static class OnCluster extends EitherPortCommand {

        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "NAMESPACE",
                description = "Name of the namespace. With it, the command uses admin.json instead of --credentials.")
        private @Nullable String namespace;

        @Override
        protected final Optional<String> namespace() {
            return Optional.ofNullable(namespace);
        }
    }

    @Mixin
    protected GatewayOptions gateway = new GatewayOptions(timeout);

    @Spec
    private CommandSpec spec = CommandSpec.create();

    protected abstract Optional<String> namespace();

    protected abstract void run(GatewayClient client) throws InterruptedException;

    @Override
    public Integer call() throws Exception {
        // With NAMESPACE, --target has no effect, and without NAMESPACE, --admin has none. Refuse such options instead
        // of ignoring them, because the command could otherwise act on a different gateway than the user intends.
        if (namespace().isPresent()) {
            nodePortOption().ifPresent(option -> {
                throw new IllegalArgumentException(
                        option
                                + " applies only to the node port, but with NAMESPACE the command uses admin.json; omit one of the two");
            });
            return super.call();
        } else if (isGiven("--admin")) {
            throw new IllegalArgumentException("--admin requires the argument NAMESPACE");
        } else if (!gateway.hasCredentials()) {
            throw new IllegalArgumentException(
                    "missing credentials; name a NAMESPACE to use admin.json, or pass --credentials DIR");
        }
        try (GatewayClient client = gateway.open()) {
            run(client);
        }
        ClassCache.markLoaded("node");
        return exitCode;
    }

    /** Returns whether the option is on the command line. A default from the environment does not count. */
    protected final boolean isGiven(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    /** Returns an option on the command line that applies only to the node port, if there is one. */
    protected final Optional<String> nodePortOption() {
        return Objects.requireNonNull(spec.mixins().get("gateway")).options().stream()
                .map(OptionSpec::longestName)
                .filter(this::isGiven)
                .findFirst();
    }

    /** Returns the administration API's URL path for a resource of the namespace: {@code /namespaces/NAME/ROUTE}. */
    protected final String path(String route) {
        return "/namespaces/" + NamespacedCommand.segment(namespace().orElseThrow()) + "/" + route;
    }

    /**
     * Reads the namespace's statistics, and warns if they are stale. As a side effect, the client fails over to another
     * gateway if its current one is down or has stale state (R2).
     */
    protected final Stats stats(GatewayClient client) {
        Stats stats = client.stats();
        output.warnIfStale(stats.age());
        return stats;
    }

    /**
     * Returns the current view of the cluster, by opening a watch and closing it after the first view. No other call
     * returns the nodes, the leader and the bootstrap state together.
     */
    protected final ClusterView snapshot(GatewayClient client) throws InterruptedException {
        ClusterWatch watch = client.watch();
        try (watch) {
            return watch.awaitView(_ -> true, gateway.timeout());
        } catch (TimeoutException _) {
            throw watch.outage()
                    .orElseThrow(() -> new AdminException(
                            ExitCode.UNREACHABLE, "the gateway did not send the nodes within --timeout"));
        }
    }
}
