package io.rollcall.systemtests.harness;

import io.rollcall.server.app.command.Main;
import io.rollcall.server.testing.Checkout;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds the command line of a JVM that runs the packaged gateway or one of its tools. By default, the JVM gets the
 * same options as in {@code scripts/run}.
 */
public final class GatewayJvm {
    /** The class path of the packaged gateway, without the optional xDS server. */
    public static final String CLASS_PATH = Checkout.classPath("gateway-server/app", "rollcall-gateway-server");

    private final Map<String, String> environment = new HashMap<>();
    private List<String> wrapper = List.of();
    private @Nullable List<String> options;
    private String classPath = CLASS_PATH;
    private Class<?> main = Main.class;

    /** Returns the JVM options with which {@code scripts/run} starts a gateway. */
    public static List<String> shippedOptions() {
        List<String> shipped = new ArrayList<>(SharedClasses.options());
        shipped.add("@" + Checkout.path("gateway-server/app/jvm.options"));
        return shipped;
    }

    /** Starts the JVM through another command, such as {@code nohup}. */
    public GatewayJvm wrappedIn(List<String> command) {
        wrapper = command;
        return this;
    }

    /** Uses the given JVM options instead of {@link #shippedOptions}. */
    public GatewayJvm options(List<String> jvmOptions) {
        options = jvmOptions;
        return this;
    }

    /** Uses the shipped options with another heap size. The default's memory budget admits about 1,300 nodes. */
    public GatewayJvm heap(String size) {
        options = shippedOptions();
        options.add("-Xmx" + size);
        return this;
    }

    public GatewayJvm environment(Map<String, String> variables) {
        environment.putAll(variables);
        return this;
    }

    public GatewayJvm classPath(String path) {
        classPath = path;
        return this;
    }

    /** Runs another main class, such as a test gateway that injects a fault. */
    public GatewayJvm main(Class<?> mainClass) {
        main = mainClass;
        return this;
    }

    /** Starts {@code serve} with the given options, and returns without waiting for the gateway to be ready. */
    public ChildProcess run(List<String> serveOptions) {
        List<String> arguments = new ArrayList<>(List.of("serve"));
        arguments.addAll(serveOptions);
        return command(arguments.toArray(String[]::new));
    }

    /** Starts {@code rollcall-gateway} with the given arguments, and returns without waiting for it. */
    public ChildProcess command(String... arguments) {
        return ChildProcess.java(
                wrapper,
                options == null ? shippedOptions() : options,
                fullClassPath(),
                main.getName(),
                List.of(arguments),
                environment);
    }

    /**
     * Returns the class path. If the main class is a test class, the test classes are appended. They must come last,
     * because the JVM uses its class data sharing (CDS) archive only if the class path starts with the archived jars.
     */
    private String fullClassPath() {
        boolean isPackaged = location(main).equals(location(Main.class));
        return isPackaged ? classPath : classPath + ":" + location(main) + ":" + location(Checkout.class);
    }

    private static Path location(Class<?> type) {
        try {
            return Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new AssertionError(e);
        }
    }
}
