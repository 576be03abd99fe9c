package io.rollcall.systemtests.harness;

import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.server.testing.Checkout;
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

/** A gateway that is ready, in this JVM or in a process of its own. {@link GatewayBuilder} starts one. */
public abstract class RunningGateway implements AutoCloseable {
    /** The number of slots that the gateways of a cluster divide among themselves. */
    public static final int SLOTS = 64;

    private static final Pattern READY =
            Pattern.compile("Gateway ready: nodes (\\S+:(\\d+)), console (\\S+?)(?:, http_sd (\\S+))?");

    private final DevCerts certs;
    private final Path dataDir;
    private final String target;
    private final int port;
    private final String console;
    private final @Nullable String discovery;

    RunningGateway(String readyLine, DevCerts certs, Path dataDir) {
        Matcher ready = READY.matcher(readyLine);
        if (!ready.matches()) {
            throw new AssertionError("the ready line does not have the documented form: " + readyLine);
        }
        this.certs = certs;
        this.dataDir = dataDir;
        this.target = ready.group(1);
        this.port = Integer.parseInt(ready.group(2));
        this.console = ready.group(3);
        this.discovery = ready.group(4);
    }

    /** Returns a snapshot of the lines that the gateway has logged. */
    public abstract List<String> log();

    /** Makes the gateway reload all its files, as SIGHUP does. Does not wait for the reload. */
    public abstract void hangUp() throws IOException, InterruptedException;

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

    /** Returns the node port. */
    public int port() {
        return port;
    }

    /** Returns the {@code host:port} to which nodes connect. */
    public String target() {
        return target;
    }

    /** Returns the console's URL. */
    public String console() {
        return console;
    }

    /** Returns the URL of http_sd. The gateway must have been started with {@code --sd-port}. */
    public String discovery() {
        return Objects.requireNonNull(discovery, "no --sd-port");
    }

    /** Returns the one-time password, or {@link ConsoleHttp#PASSWORD} once a test has signed in. */
    public String consolePassword() throws IOException {
        Path oneTime = dataDir.resolve("console-admin-password");
        return Files.exists(oneTime) ? Files.readString(oneTime).strip() : ConsoleHttp.PASSWORD;
    }

    /** Waits until a line of the log contains the text. */
    public void awaitLogged(String text) {
        await(target + " to log '" + text + "'").until(() -> log().stream().anyMatch(line -> line.contains(text)));
    }

    /** Waits until {@code /readyz} answers with this status. */
    public void awaitReadiness(int status) throws Exception {
        HttpClient client = ConsoleHttp.client(this);
        HttpRequest probe = HttpRequest.newBuilder(URI.create(console + "/readyz"))
                .timeout(Duration.ofSeconds(5))
                .build();
        await(target + " to answer /readyz with " + status)
                .ignoreExceptions()
                .until(() -> client.send(probe, HttpResponse.BodyHandlers.discarding())
                                .statusCode()
                        == status);
    }

    /** Waits until the gateway has become the owner of all slots after this moment, and returns when it logged that. */
    public Instant awaitTakeover(Instant after) {
        return await(target + " to own all slots")
                .until(
                        () -> lastAssignment()
                                .filter(line -> slots(line) == SLOTS)
                                .map(RunningGateway::time),
                        taken -> taken.filter(after::isBefore).isPresent())
                .orElseThrow();
    }

    /** Returns how many of the {@link #SLOTS} the gateway owns, according to its log. */
    public int ownedSlots() {
        return lastAssignment().map(RunningGateway::slots).orElse(0);
    }

    private Optional<String> lastAssignment() {
        return log().stream().filter(line -> line.endsWith(" of 64 slots")).reduce((before, last) -> last);
    }

    private static int slots(String line) {
        return Integer.parseInt(line.replaceAll(".* (\\d+) of 64 slots$", "$1"));
    }

    private static Instant time(String line) {
        return Instant.parse(line.substring(0, line.indexOf(' ')));
    }

    /** Starts a demo node in a process of its own. */
    public ChildProcess demoNode(String namespace, int id) {
        return ChildProcess.java(
                Checkout.classPath("gateway-client/examples/demo", "rollcall-demo"),
                "io.rollcall.demo.DemoNode",
                List.of(
                        "--target=" + target,
                        "--certs=" + certs.namespace(namespace).nodeDirectory(id),
                        "--ca=" + certs.dir().resolve("gateway/ca.pem"),
                        "--port=" + (7000 + id)));
    }

    /** Starts the {@code rollcall} command in a process of its own, with the credentials in this directory. */
    public ChildProcess commandLine(Path credentials, String... arguments) {
        return ChildProcess.java(
                List.of(),
                Checkout.classPath("gateway-client/cli", "rollcall-cli"),
                "io.rollcall.cli.Main",
                List.of(arguments),
                Map.of("ROLLCALL_TARGET", target, "ROLLCALL_CREDENTIALS", credentials.toString()));
    }
}
