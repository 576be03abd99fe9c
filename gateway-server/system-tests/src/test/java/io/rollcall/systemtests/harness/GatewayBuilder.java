package io.rollcall.systemtests.harness;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.testing.SharedEtcd;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Describes a gateway with development certificates on free ports. Its files are in {@code dir/certs} and {@code
 * dir/data}, so a second start with the same directory is a restart.
 */
public final class GatewayBuilder {
    /** Options for tests that call faster than the default quotas allow. */
    public static final String[] NO_RATE_LIMITS = {
        "--quota-changes", "1000000", "--quota-reads", "1000000", "--quota-member-changes", "1000000"
    };

    private final Path dir;
    private final List<String> options = new ArrayList<>();
    private DevCerts certs;
    private List<NodeRange> nodes = List.of(NodeRange.parse("alpha:1-5"), NodeRange.parse("beta:1-5"));
    private boolean isOnEtcd = isEtcdRun();
    private UnaryOperator<RegistryStore> store = UnaryOperator.identity();
    private Supplier<GatewayClock> clock = GatewayClock::new;

    private GatewayBuilder(Path dir) {
        this.dir = dir;
        this.certs = DevCerts.in(dir.resolve("certs"));
    }

    /** Describes a gateway on SQLite, with certificates for alpha:1-5 and beta:1-5. */
    public static GatewayBuilder in(Path dir) {
        return new GatewayBuilder(dir);
    }

    /** Returns whether etcd is the default store, as when {@code scripts/test --all} repeats the tests tagged etcd. */
    public static boolean isEtcdRun() {
        return "etcd".equals(System.getProperty("rollcall.store"));
    }

    /** Issues certificates for these nodes instead. */
    public GatewayBuilder nodes(List<NodeRange> ranges) {
        nodes = ranges;
        return this;
    }

    /** Uses certificates that exist, such as those of another gateway, and issues none. */
    public GatewayBuilder certs(DevCerts existing) {
        certs = existing;
        nodes = List.of();
        return this;
    }

    /** Listens for nodes on this port, as after a restart. */
    public GatewayBuilder port(int port) {
        return options("--port", Integer.toString(port));
    }

    /** Adds options of the gateway. A later option overrides an earlier one. */
    public GatewayBuilder options(String... more) {
        options.addAll(List.of(more));
        return this;
    }

    /** Stores the registry in the {@link SharedEtcd}. Gateways with the same certificates form a gateway cluster. */
    public GatewayBuilder onEtcd() {
        isOnEtcd = true;
        return this;
    }

    /** Wraps the store of an in-process gateway, to inject faults. */
    public GatewayBuilder wrapStore(UnaryOperator<RegistryStore> wrapper) {
        store = wrapper;
        return this;
    }

    /** Gives an in-process gateway the clock of an earlier one, so that time can pass before a restart. */
    public GatewayBuilder clock(GatewayClock existing) {
        clock = () -> existing;
        return this;
    }

    /** Starts the gateway in this JVM. Throws what the program would print if it cannot start. */
    public InProcessGateway start() throws IOException {
        return InProcessGateway.start(arguments(), store, clock.get(), certs, dataDir());
    }

    /** Starts the gateway as shipped in a process of its own, and waits until it is ready. */
    public GatewayProcess startProcess() {
        return startProcess(new GatewayJvm());
    }

    /** Starts the gateway in this JVM command, and waits until it is ready. */
    public GatewayProcess startProcess(GatewayJvm jvm) {
        return new GatewayProcess(jvm.run(arguments()), certs, dataDir());
    }

    /** Issues the certificates that are missing, and returns the gateway's command-line arguments. */
    public List<String> arguments() {
        if (!nodes.isEmpty()) {
            certs.issue(nodes);
        }
        List<String> arguments = new ArrayList<>(List.of(
                "--config=" + certs.configuration(), "--data-dir=" + dataDir(), "--port=0", "--console-port=0"));
        if (isOnEtcd && !options.contains("--store")) {
            UUID prefix = UUID.nameUUIDFromBytes(certs.dir().toString().getBytes(StandardCharsets.UTF_8));
            arguments.addAll(List.of(
                    "--store=etcd",
                    "--etcd-endpoints=" + SharedEtcd.get().endpoints(),
                    "--etcd-prefix=/" + prefix + "/",
                    "--etcd-compact=off"));
        }
        arguments.addAll(options);
        return arguments;
    }

    private Path dataDir() {
        return dir.resolve("data");
    }
}
