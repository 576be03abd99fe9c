package io.rollcall.systemtests.harness;

import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.server.testing.Checkout;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A gateway that has finished starting, in this JVM or in its own process. Use {@link GatewayBuilder} to start one. */
public abstract class RunningGateway implements AutoCloseable {
    /**
     * The number of slots in a gateway cluster. A slot is a group of namespaces that always have the same owner. The
     * gateways divide the slots among themselves.
     */
    public static final int SLOTS = 64;

    private static final Pattern READY =
            Pattern.compile("Gateway ready: nodes (\\S+:(\\d+)), console (\\S+?)(?:, enrollment (\\S+))?");

    private final DevCerts certs;
    private final Path dataDir;
    private final String target;
    private final int port;
    private final String consoleUrl;
    private HttpClient probes;
    private final @Nullable String enrollAddress;

    RunningGateway(String readyLine, DevCerts certs, Path dataDir) {
        Matcher ready = READY.matcher(readyLine);
        if (!ready.matches()) {
            throw new AssertionError("the ready line does not have the documented form: " + readyLine);
        }
        this.certs = certs;
        this.dataDir = dataDir;
        this.target = ready.group(1);
        this.port = Integer.parseInt(ready.group(2));
        this.consoleUrl = ready.group(3);
        this.enrollAddress = ready.group(4);
    }

    /** Returns a snapshot of the lines that the gateway has logged. */
    public abstract List<String> log();

    /** Makes the gateway reload all its files, as SIGHUP does. Does not wait for the reload. */
    public abstract void sendSighup() throws IOException, InterruptedException;

    /** Shuts the gateway down as SIGTERM does, and fails unless the shutdown is clean. */
    public abstract void shutDown() throws IOException, InterruptedException;

    /** Releases the gateway's ports and files. Idempotent. */
    @Override
    public abstract void close();

    public DevCerts certs() {
        return certs;
    }

    public Path dataDir() {
        return dataDir;
    }

    /** Returns the port to which nodes connect. */
    public int port() {
        return port;
    }

    /** Returns the {@code host:port} to which nodes connect. */
    public String target() {
        return target;
    }

    public String consoleUrl() {
        return consoleUrl;
    }

    /** Returns the {@code host:port} of the enrollment port, which {@link GatewayBuilder#enrollment} enables. */
    public String enrollAddress() {
        return Objects.requireNonNull(enrollAddress, "the gateway was started without --master-key-file");
    }

    /**
     * Returns the console administrator's password. This is the initial one-time password until a test signs in, and
     * {@link ConsoleHttp#PASSWORD} afterward.
     */
    public String consolePassword() throws IOException {
        Path oneTime = dataDir.resolve("console-admin-password");
        return Files.exists(oneTime) ? Files.readString(oneTime).strip() : ConsoleHttp.PASSWORD;
    }

    /** Waits until a line of the log contains the text. */
    public void awaitLogged(String text) {
        await(target + " to log '" + text + "'").until(() -> log().stream().anyMatch(line -> line.contains(text)));
    }

    /** Waits until {@code /readyz} returns the given HTTP status. */
    public void awaitReadiness(int status) throws Exception {
        await(target + " to respond to /readyz with status " + status)
                .ignoreExceptions()
                .until(() -> probe("/readyz") == status);
    }

    /** Returns the HTTP status of a path on the console port. */
    public int probe(String path) throws Exception {
        if (probes == null) {
            probes = ConsoleHttp.client(this);
        }
        HttpRequest request = HttpRequest.newBuilder(URI.create(consoleUrl + path))
                .timeout(Duration.ofSeconds(5))
                .build();
        return probes.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    /**
     * Waits until the gateway logs that it owns all slots, and thus all namespaces. Returns the timestamp of that log
     * line. Only lines with a timestamp later than {@code after} are considered.
     */
    public Instant awaitTakeover(Instant after) {
        return await(target + " to own all slots")
                .until(
                        () -> lastAssignment()
                                .filter(line -> slots(line) == SLOTS)
                                .map(RunningGateway::time),
                        loggedAt -> loggedAt.filter(after::isBefore).isPresent())
                .orElseThrow();
    }

    /** Returns the number of slots (groups of namespaces) that the gateway owns, according to its log. */
    public int ownedSlots() {
        return lastAssignment().map(RunningGateway::slots).orElse(0);
    }

    private Optional<String> lastAssignment() {
        return log().stream().filter(line -> line.endsWith(" of 64 slots")).reduce((_, last) -> last);
    }

    private static int slots(String line) {
        return Integer.parseInt(line.replaceAll(".* (\\d+) of 64 slots$", "$1"));
    }

    private static Instant time(String line) {
        return Instant.parse(line.substring(0, line.indexOf(' ')));
    }

    /** Starts a demo node of the namespace alpha in a process of its own. */
    public ChildProcess demoNode(String framework, int id, Path storage) {
        return ChildProcess.java(
                Checkout.classPath("gateway-client/examples/demo", "rollcall-demo"),
                "io.rollcall.demo.DemoNode",
                demoNodeArguments(framework, id, storage));
    }

    /** Returns the arguments for a demo node of the namespace alpha that listens on a free port and works quickly. */
    public List<String> demoNodeArguments(String framework, int id, Path storage) {
        return List.of(
                "--framework=" + framework,
                "--target=" + target,
                "--certs=" + certs.namespace("alpha").nodeDirectory(id),
                "--port=" + TestPorts.reserve(),
                "--storage=" + storage.resolve("node-" + id),
                "--step-millis=20");
    }

    /**
     * Starts the {@code rollcall} command-line tool in its own process. {@code credentials} is the directory that
     * contains the caller's certificate and token.
     */
    public ChildProcess commandLine(Path credentials, String... arguments) {
        return ChildProcess.java(
                List.of(),
                Checkout.classPath("gateway-client/cli", "rollcall-cli"),
                "io.rollcall.cli.Main",
                List.of(arguments),
                Map.of("ROLLCALL_TARGET", target, "ROLLCALL_CREDENTIALS", credentials.toString()));
    }
}
