package io.rollcall.systemtests.harness;

import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A JUnit extension that runs one {@link InProcessGateway} for a test class. For each {@link DevNamespace} parameter of
 * a test method, the extension creates a new, empty namespace with credentials for one operator and for nodes 1 to 5.
 *
 * <pre>
 * &#64;RegisterExtension
 * static final GatewayExtension EXTENSION = GatewayExtension.with("--node-timeout", "60s");
 *
 * &#64;Test
 * void aSilentNode_expires(InProcessGateway gateway, DevNamespace namespace) { ... }
 * </pre>
 */
public final class GatewayExtension implements BeforeAllCallback, AfterAllCallback, ParameterResolver {
    private final UnaryOperator<GatewayBuilder> configuration;
    private Path dir;
    private InProcessGateway gateway;
    private boolean isOnEtcd;
    private int namespaces;

    public GatewayExtension(UnaryOperator<GatewayBuilder> configuration) {
        this.configuration = configuration;
    }

    /** Returns an extension that starts its gateway with the given command-line options. */
    public static GatewayExtension with(String... options) {
        return new GatewayExtension(builder -> builder.options(options));
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        dir = Files.createTempDirectory("rollcall-test");
        GatewayBuilder builder = configuration.apply(GatewayBuilder.in(dir));
        isOnEtcd = builder.clusterConfig().isPresent();
        gateway = builder.start();
    }

    public InProcessGateway gateway() {
        return gateway;
    }

    /**
     * Adds a namespace to the gateway's configuration, and waits until the gateway serves the namespace. The namespace
     * has credentials for node IDs 1 to {@code nodes}.
     */
    public DevNamespace newNamespace(int nodes) {
        String name = "test-" + ++namespaces;
        gateway.certs().add(NodeRange.of(name, 1, nodes));
        if (isOnEtcd) {
            gateway.apply(gateway.certs().configuration());
        } else {
            gateway.sendSighup();
        }
        DevNamespace namespace = gateway.certs().namespace(name);
        await("the gateway to serve " + name).until(() -> isServed(namespace));
        return namespace;
    }

    private boolean isServed(DevNamespace namespace) throws IOException, InterruptedException {
        try (MemberChannel operator = new MemberChannel(gateway, namespace.operator())) {
            return StatsCalls.refusal(operator.channel()).isEmpty();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == DevNamespace.class || type == InProcessGateway.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == DevNamespace.class ? newNamespace(5) : gateway;
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        if (gateway != null) {
            gateway.close();
        }
        try (Stream<Path> files = Files.walk(dir)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
