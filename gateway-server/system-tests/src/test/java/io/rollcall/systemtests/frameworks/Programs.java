package io.rollcall.systemtests.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.PythonClient;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Prepares the programs of {@link EndingsIT}. Those that the documentation prints are taken from there, and only their
 * wait is replaced with {@link Ending#serve}.
 */
final class Programs {
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final Pattern RESOURCE = Pattern.compile("(?s)```\\w+ (\\S+)\n(.*?)```");
    private static final String JAVA_JOIN = "(?s)ClusterMember member =.*member\\.awaitEnd\\(\\);";
    private static final String LOOPBACK = "127.0.0.1";
    private static final String SERVE = Ending.class.getName() + ".serve()";

    private static final String JAVA_LEGACY = """
            var membership = new io.rollcall.client.legacy.ClusterMembership(client);
            io.rollcall.client.legacy.GatewayDiscovery node = () -> membership;
            node.joinCluster(NodeDescription.of("127.0.0.1", 5000));
            """;
    private static final String PYTHON_PRELUDE = """
            import asyncio, signal, sys
            import rollcall, rollcall.aio, rollcall.legacy
            signal.signal(signal.SIGTERM, lambda *_: sys.exit())
            """;
    private static final String PYTHON_REGISTER = """
            with rollcall.GatewayClient() as client, client.register("127.0.0.1", 5000):
                serve()
            """;
    private static final String PYTHON_WITHOUT_WITH = """
            import rollcall
            member = rollcall.GatewayClient().join("127.0.0.1", 5000)
            member.report_ready(member.wait_for_start())
            serve()
            """;
    private static final String PYTHON_ASYNCIO = """
            async def main():
                async with rollcall.aio.GatewayClient() as client:
                    async with client.join("127.0.0.1", 5000).start():
                        pass
                    open("serving", "w").close()
                    while not (os.path.exists("end") or os.path.exists("throw")):
                        await asyncio.sleep(0.05)
                    serve()

            asyncio.run(main())
            """;
    private static final String PYTHON_LEGACY = """
            client = rollcall.legacy.GRPCGatewayClient("localhost", int(os.environ["GATEWAY_PORT"]))
            try:
                client.discover_cluster(7 if "ROLLCALL_JOIN_TOKEN" in os.environ else 1, "127.0.0.1", 5000, [])
                serve()
            finally:
                %s
                client.shutdown()
            """;
    private static final String PYTHON_GOSSIP = """
            import sys
            sys.path.insert(0, "%s")
            import node
            node.Node.train = lambda self: serve()
            sys.argv[1:] = ["--run=trial", "--host=127.0.0.1", "--port=" + os.environ["FREE_PORT"]]
            node.main()
            """.formatted(Checkout.path("gateway-client/examples/gossip-learning"));
    private static final String SHELL_SERVER =
            "touch serving; until [ -e end ]; do [ -e throw ] && echo '%s' && exit 3; sleep 0.1; done"
                    .formatted(Ending.SECRET);

    private final Path dir;
    private final List<String> launcher;
    private final String address;
    private Path python;

    /** Starts a process in the namespace's directory, as node 1. */
    interface Launcher {
        ChildProcess start(ManagedNamespace namespace) throws IOException;
    }

    /** @param failure the text that the gateway must show after an exception, or empty if the program has none */
    record Program(String policy, String failure, Launcher launcher) {}

    Programs(Path dir) {
        this(dir, List.of(), LOOPBACK);
    }

    /**
     * @param launcher the command that starts a Java program on another host
     * @param address the address at which the Java programs listen
     */
    Programs(Path dir, List<String> launcher, String address) {
        this.dir = dir;
        this.launcher = launcher;
        this.address = address;
    }

    /** Returns the program for a row of the table in {@link EndingsIT}. */
    Program prepare(String row) throws IOException, InterruptedException {
        String readme = Files.readString(Checkout.path("README.md"));
        return switch (row) {
            case "Java, `join`" -> java(readme, "when-empty", "member\\.awaitEnd\\(\\)", SERVE);
            case "Java, `register`" ->
                java(
                        readme,
                        "once",
                        JAVA_JOIN,
                        "client.register(NodeDescription.of(\"127.0.0.1\", 5000));" + SERVE + ";");
            case "Java, legacy classes" -> java(readme, "once", JAVA_JOIN, JAVA_LEGACY + SERVE + ";");
            case "Apache Ratis", "JGroups", "Hazelcast", "Apache Pekko" -> adapter(row);
            case "Python, `join`" ->
                python(replace(
                        Files.readString(Checkout.path("gateway-client/examples/join.py")),
                        "member\\.wait_for_end\\(\\)",
                        "serve()"));
            case "Python without `with`" -> python(PYTHON_WITHOUT_WITH);
            case "Python, `register`" -> python(PYTHON_PRELUDE + PYTHON_REGISTER);
            case "Python, asyncio" -> python(PYTHON_PRELUDE + PYTHON_ASYNCIO);
            case "Python, legacy classes with `unregister_node()`" ->
                python(PYTHON_PRELUDE + PYTHON_LEGACY.formatted("client.unregister_node()"));
            case "Python, legacy classes" -> python("import rollcall.legacy\n" + PYTHON_LEGACY.formatted(""));
            case "Gossip learning with PySyncObj and `--run`" -> python(PYTHON_GOSSIP);
            case "torchrun" -> torchrun();
            case "`rollcall register`" -> commandLine("", "register", "--address=127.0.0.1:5000");
            case "`rollcall run` without a volume" ->
                commandLine(
                        "the server exited with status 3",
                        "run",
                        "--address=127.0.0.1:5000",
                        "--check=true",
                        "--",
                        "sh",
                        "-c",
                        SHELL_SERVER);
            default -> throw new AssertionError("no program is defined for the row " + row);
        };
    }

    /** A framework's threads keep the JVM alive, so its program ends with System.exit. */
    private Program adapter(String heading) throws IOException {
        String guide = Files.readString(Checkout.path("docs/integrations/jvm.md"));
        // The tests' class path has only Pekko's classic API.
        String section = find("\n## " + heading + "\n(.*?)\n## ", guide)
                .replaceAll("import .*Behaviors;|\\.typed|<Void>|Behaviors\\.empty\\(\\), ", "");
        String policy = find("--bootstrap-policy (\\S+)", section);
        return java(section, policy, "Thread\\.sleep\\(\\d+\\)", "System.exit(" + SERVE + ")");
    }

    private Program java(String page, String policy, String wait, String replacement) throws IOException {
        Path classes = Files.createTempDirectory(dir, "classes");
        String source = replace(find("```java\n(.*?)```", page), wait, replacement);
        String main = source.contains("public class ") ? find("public class (\\w+)", source) : "JoinCluster";
        Path file = Files.writeString(classes.resolve(main + ".java"), source.replace(LOOPBACK, address));
        compile(file, CLASS_PATH);
        for (MatchResult resource : RESOURCE.matcher(page).results().toList()) {
            Files.writeString(
                    classes.resolve(resource.group(1)), resource.group(2).replace(LOOPBACK, address));
        }
        return new Program(
                policy,
                ArithmeticException.class.getName(),
                namespace -> ChildProcess.java(
                        Stream.concat(launcher.stream(), wrapper(namespace).stream())
                                .toList(),
                        properties(namespace),
                        classes + ":" + CLASS_PATH,
                        main,
                        List.of(),
                        Map.of()));
    }

    /** Writes the classes into the directory of the source file. */
    static void compile(Path file, String classPath) {
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", classPath, file.toString()))
                .as("the compiler's exit code")
                .isZero();
    }

    private Program python(String source) throws IOException, InterruptedException {
        String interpreter = interpreter().toString();
        return new Program(
                "when-empty",
                "LookupError",
                namespace -> command(namespace, interpreter, "-B", "-c", Ending.PYTHON + source));
    }

    private Program torchrun() throws IOException, InterruptedException {
        TorchrunJob.requireTorch();
        Path packages = TorchrunJob.packagesOf(interpreter());
        Path worker = Files.writeString(dir.resolve("worker.py"), Ending.PYTHON + "serve()\n");
        return new Program(
                "once",
                "ChildFailedError",
                namespace -> command(
                        namespace,
                        "PYTHONPATH=" + packages,
                        TorchrunJob.TORCHRUN.toString(),
                        "--nnodes=1",
                        "--rdzv-backend=rollcall",
                        "--log-dir=logs",
                        worker.toString()));
    }

    private static Program commandLine(String failure, String... arguments) {
        return new Program(
                "once",
                failure,
                namespace -> ChildProcess.rollcall(wrapper(namespace), List.of(), Map.of(), arguments));
    }

    private Path interpreter() throws IOException, InterruptedException {
        if (python == null) {
            python = PythonClient.install(dir);
        }
        return python;
    }

    private static ChildProcess command(ManagedNamespace namespace, String... words) throws IOException {
        List<String> command = new ArrayList<>(wrapper(namespace));
        command.addAll(List.of(words));
        return ChildProcess.command(command, Map.of());
    }

    /** If the tests run in the background of a shell, their children would otherwise ignore Ctrl-C. */
    private static List<String> wrapper(ManagedNamespace namespace) {
        return List.of(
                "env",
                "--default-signal=INT",
                "--chdir=" + namespace.dir,
                namespace.joinToken == null
                        ? "ROLLCALL_CREDENTIALS=" + namespace.credentials(1)
                        : "ROLLCALL_JOIN_TOKEN=" + namespace.joinToken,
                "HOME=" + namespace.dir,
                "TMPDIR=" + namespace.dir,
                "GATEWAY_PORT=" + namespace.gatewayPort,
                "FREE_PORT=" + reserveTwoPorts());
    }

    /** The gossip example also listens on the port that follows its own. */
    private static int reserveTwoPorts() {
        int first = TestPorts.reserve();
        return TestPorts.reserve() == first + 1 ? first : reserveTwoPorts();
    }

    private static String find(String regex, String text) {
        return Pattern.compile(regex, Pattern.DOTALL)
                .matcher(text)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError("the documentation does not match " + regex))
                .group(1);
    }

    private static String replace(String source, String regex, String replacement) {
        assertThat(source).containsPattern(regex);
        return source.replaceFirst(regex, replacement);
    }

    /** Returns the system properties with which the guide starts its examples. A join token is in the environment. */
    private static List<String> properties(ManagedNamespace namespace) throws IOException {
        List<String> properties = new ArrayList<>(List.of(
                "-Drollcall.targets=localhost:" + namespace.gatewayPort, "-Dratis.port=" + TestPorts.reserve()));
        if (namespace.joinToken == null) {
            properties.add("-Drollcall.credentials=" + namespace.credentials(1));
        }
        return properties;
    }
}
