package io.rollcall.systemtests.harness;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Builds a test gateway that uses development certificates and listens on free ports. The gateway keeps its files in
 * {@code dir/certs} and {@code dir/data}, so starting a second gateway with the same directory acts as a restart.
 */
public final class GatewayBuilder {
    /**
     * Options that effectively disable rate limits, for tests that send requests faster than the default quotas allow.
     */
    public static final String[] NO_RATE_LIMITS = {
        "--quota-write-rate", "1000000", "--quota-read-rate", "1000000", "--quota-node-write-rate", "1000000"
    };

    private final Path dir;
    private final List<String> options = new ArrayList<>();
    private DevCerts certs;
    private List<NodeRange> nodes = List.of(NodeRange.parse("alpha:1-5"), NodeRange.parse("beta:1-5"));
    private boolean hasEnrollment;
    private boolean isOnEtcd = isEtcdRun();
    private UnaryOperator<RegistryStore> store = UnaryOperator.identity();
    private Supplier<GatewayClock> clock = GatewayClock::new;

    private GatewayBuilder(Path dir) {
        this.dir = dir;
        this.certs = DevCerts.in(dir.resolve("certs"));
    }

    /**
     * Returns a builder with these defaults: the gateway uses the SQLite store, and certificates are issued for nodes 1
     * to 5 of the namespaces "alpha" and "beta".
     */
    public static GatewayBuilder in(Path dir) {
        return new GatewayBuilder(dir);
    }

    /**
     * Returns whether this test run uses etcd as the default store. {@code scripts/test --all} runs the tests tagged
     * {@code etcd} a second time in this mode.
     */
    public static boolean isEtcdRun() {
        return "etcd".equals(System.getProperty("rollcall.store"));
    }

    /** Issues certificates for these nodes instead of the default ones. */
    public GatewayBuilder nodes(List<NodeRange> ranges) {
        nodes = ranges;
        return this;
    }

    /** Uses existing certificates, such as those of another gateway, instead of issuing new ones. */
    public GatewayBuilder certs(DevCerts existing) {
        certs = existing;
        nodes = List.of();
        return this;
    }

    /** Sets the port on which the gateway accepts nodes, for example to keep the same port after a restart. */
    public GatewayBuilder port(int port) {
        return options("--port", Integer.toString(port));
    }

    /** Adds gateway command-line options. A later option overrides an earlier one. */
    public GatewayBuilder options(String... more) {
        options.addAll(List.of(more));
        return this;
    }

    /**
     * Stores the registry in the {@link SharedEtcd} server. Gateways that are built with the same {@link #certs} share
     * one registry, and so form a gateway cluster. The first of them applies the namespaces; see {@link ClusterConfig}.
     * If a test then changes a namespace's files, it must call the gateway's {@code apply} method.
     */
    public GatewayBuilder onEtcd() {
        isOnEtcd = true;
        return this;
    }

    /** Enables enrollment. Gateways that are built with the same {@link #certs} share one master key. */
    public GatewayBuilder enrollment() {
        hasEnrollment = true;
        return this;
    }

    /** Wraps the store of an in-process gateway, to inject faults. */
    public GatewayBuilder wrapStore(UnaryOperator<RegistryStore> wrapper) {
        store = wrapper;
        return this;
    }

    /**
     * Makes an in-process gateway reuse the clock of an earlier gateway, so that a test can advance time between
     * shutdown and restart.
     */
    public GatewayBuilder clock(GatewayClock existing) {
        clock = () -> existing;
        return this;
    }

    /** Starts the gateway in this JVM. Startup errors are thrown instead of printed. */
    public InProcessGateway start() throws IOException {
        InProcessGateway gateway = InProcessGateway.start(arguments(), store, clock.get(), certs, dataDir());
        return withNamespaces(gateway, gateway::apply);
    }

    /** Starts the packaged gateway in its own process, and waits until it is ready. */
    public GatewayProcess startProcess() {
        return startProcess(new GatewayJvm());
    }

    /** Starts the gateway in its own process with the given JVM command line, and waits until it is ready. */
    public GatewayProcess startProcess(GatewayJvm jvm) {
        List<String> arguments = arguments();
        if (clusterConfig().filter(ClusterConfig::isPending).isPresent()) {
            arguments.add(AdminCli.TOKEN_OPTION);
        }
        GatewayProcess gateway = new GatewayProcess(jvm.run(arguments), certs, dataDir());
        return withNamespaces(gateway, file -> AdminCli.at(gateway).apply(file));
    }

    private <G extends RunningGateway> G withNamespaces(G gateway, Consumer<Path> apply) {
        try {
            clusterConfig().ifPresent(config -> config.applyOnce(apply));
            return gateway;
        } catch (RuntimeException | Error e) {
            gateway.close();
            throw e;
        }
    }

    /** Returns empty unless the gateway uses etcd. */
    Optional<ClusterConfig> clusterConfig() {
        Path file = lastOption("--config").map(Path::of).orElse(certs.configuration());
        return lastOption("--store").map("etcd"::equals).orElse(isOnEtcd)
                ? Optional.of(
                        new ClusterConfig(file, lastOption("--etcd-prefix").orElse("")))
                : Optional.empty();
    }

    private Optional<String> lastOption(String name) {
        return Pattern.compile(name + "[=\n](.*)")
                .matcher(String.join("\n", options))
                .results()
                .map(match -> match.group(1))
                .reduce((_, later) -> later);
    }

    /** Issues any certificates that do not exist yet, and returns the gateway's command-line arguments. */
    public List<String> arguments() {
        if (!nodes.isEmpty()) {
            certs.issue(nodes);
        }
        // With port 0, another socket could take a port while the test restarts the gateway.
        List<String> arguments = new ArrayList<>(List.of(
                "--config=" + certs.configuration(),
                "--data-dir=" + dataDir(),
                "--port=" + TestPorts.reserve(),
                "--console-port=" + TestPorts.reserve()));
        if (isOnEtcd && !options.contains("--store")) {
            UUID prefix = UUID.nameUUIDFromBytes(certs.dir().toString().getBytes(StandardCharsets.UTF_8));
            arguments.addAll(List.of(
                    "--store=etcd",
                    "--etcd-endpoints=" + SharedEtcd.get().endpoints(),
                    "--etcd-prefix=/" + prefix + "/",
                    "--etcd-compact=off"));
        }
        if (hasEnrollment) {
            arguments.addAll(List.of(
                    "--master-key-file="
                            + EnrollingGateway.masterKey(certs.dir().resolve("master.key")),
                    "--tls-ca=" + certs.dir().resolve("gateway/ca.pem"),
                    "--public-addresses=localhost",
                    "--enroll-port=" + TestPorts.reserve()));
        }
        if (clusterConfig().isPresent()) {
            arguments.add("--peer-port=" + TestPorts.reserve());
        }
        arguments.addAll(options);
        clusterConfig()
                .ifPresent(config -> arguments.add("--config=" + ClusterConfig.withoutNamespaces(config.file())));
        return arguments;
    }

    private Path dataDir() {
        return dir.resolve("data");
    }
}
