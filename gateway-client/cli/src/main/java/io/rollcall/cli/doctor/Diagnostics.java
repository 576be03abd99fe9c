package io.rollcall.cli.doctor;

import io.rollcall.cli.connection.ClusterJson;
import io.rollcall.cli.output.Formats;
import io.rollcall.cli.output.Json;
import io.rollcall.client.CredentialsException;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Health;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.NodeSession;
import io.rollcall.client.Stats;
import io.rollcall.client.internal.enrollment.Enrollment;
import io.rollcall.client.internal.enrollment.EnrollmentState;
import io.rollcall.client.internal.enrollment.RevocationFile;
import io.rollcall.file.FileErrors;
import io.rollcall.file.InputLimit;
import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import io.rollcall.net.LocalMachine;
import io.rollcall.net.Route;
import io.rollcall.pem.Pem;
import io.rollcall.pem.PemException;
import io.rollcall.text.Durations;
import io.rollcall.text.InputText;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Implements the checks that the {@code doctor} command runs against one gateway. The checks follow the steps of a real
 * call: loading the credentials, resolving the host, connecting, and authenticating.
 */
final class Diagnostics implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    /** The clock skew that the gateway tolerates when it validates a token. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(30);

    private static final Duration EXPIRY_WARNING = Duration.ofDays(1);
    private static final List<String> READ_ONLY_REASONS = List.of("NOT_OWNER", "NOT_READY");

    /**
     * How long the renewal of a certificate may be overdue before {@code doctor} warns. Once a renewal is due, a
     * running client or {@code rollcall enroll --keep} starts it within this time.
     */
    private static final Duration RENEWAL_TOLERANCE = Duration.ofSeconds(15);

    private final Route route;
    private final NodeCredentials files;
    private final GatewayClient client;

    /** @param client a client that connects only to {@code target}. Closing this object closes the client. */
    Diagnostics(String target, NodeCredentials files, GatewayClient client) {
        this.route = Route.to(HostPort.parse(target, 8090));
        this.files = files;
        this.client = client;
    }

    /** The result of a check. */
    record Finding(String step, boolean isOk, String message, boolean isWarning) {
        static Finding ok(String step, String message) {
            return new Finding(step, true, message, false);
        }

        static Finding failure(String step, String message) {
            return new Finding(step, false, message, false);
        }

        /** Creates a finding for a problem that should be fixed but does not yet cause calls to fail. */
        static Finding warning(String step, String message) {
            return new Finding(step, true, message, true);
        }
    }

    /**
     * Returns the checks in the order in which they must run.
     *
     * @param isEnrolled whether the credentials come from enrollment. Such a certificate is renewed automatically, so
     *     its short lifetime is no reason for a warning.
     */
    List<Supplier<Finding>> steps(boolean shouldRegister, boolean isEnrolled) {
        List<Supplier<Finding>> steps = new ArrayList<>(List.of(
                this::files,
                () -> certificate(isEnrolled),
                this::token,
                this::dns,
                this::connection,
                this::tls,
                this::permission,
                this::state));
        if (shouldRegister) {
            steps.add(this::registration);
        }
        return steps;
    }

    private Finding files() {
        return Finding.ok(
                "files",
                "loaded " + files.certificate() + " with its key, CA bundle and token for "
                        + Formats.nodeOr(client.nodeId(), "an operator or a reader")
                        + " in namespace " + client.namespace());
    }

    private Finding certificate(boolean isEnrolled) {
        Path file = files.certificate();
        Instant now = Instant.now();
        X509Certificate certificate;
        try {
            // The file may list the certificate chain in any order. Find the client's own certificate, which is the
            // only one that is not a CA certificate.
            List<X509Certificate> chain = Pem.certificates(read(file));
            certificate = chain.stream()
                    .filter(it -> it.getBasicConstraints() < 0)
                    .findFirst()
                    .orElse(chain.getFirst());
        } catch (PemException e) {
            return Finding.failure("certificate", file + " " + e.getMessage());
        } catch (IOException e) {
            return Finding.failure("certificate", "cannot read " + file + ": " + FileErrors.reason(e));
        }
        try {
            new RevocationFile(file.toAbsolutePath().resolveSibling("")).read();
        } catch (CredentialsException e) {
            return Finding.failure("certificate", "TLS between nodes cannot start: " + e.getMessage());
        }
        Instant notBefore = certificate.getNotBefore().toInstant();
        Instant expiresAt = certificate.getNotAfter().toInstant();
        if (now.isAfter(expiresAt)) {
            return Finding.failure(
                    "certificate", file + " expired at " + expiresAt + "; replace it with a new certificate");
        }
        if (now.isBefore(notBefore)) {
            return Finding.failure(
                    "certificate", file + " is not valid until " + notBefore + "; check this machine's clock");
        }
        Duration remaining = Duration.between(now, expiresAt);
        return !isEnrolled && remaining.compareTo(EXPIRY_WARNING) < 0
                ? Finding.warning("certificate", file + " expires in " + Durations.describe(remaining) + "; renew it")
                : Finding.ok("certificate", "valid for another " + Durations.describe(remaining));
    }

    private static byte[] read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return InputLimit.ofMib(1).read(in);
        }
    }

    private Finding token() {
        Path file = files.token();
        String token;
        try {
            token = InputText.unquote(InputText.decode(read(file)));
        } catch (CharConversionException e) {
            return Finding.failure("token", file + " " + e.getMessage());
        } catch (IOException e) {
            return Finding.failure("token", "cannot read " + file + ": " + FileErrors.reason(e));
        }
        JsonNode claims;
        try {
            String[] parts = token.split("\\.", -1);
            claims = Json.parse(Base64.getUrlDecoder().decode(parts[1]));
        } catch (JacksonException | IllegalArgumentException | ArrayIndexOutOfBoundsException _) {
            return Finding.failure("token", file + " does not contain a JWT (expected: three parts separated by dots)");
        }
        Instant expiresAt = Instant.ofEpochSecond(claims.path("exp").asLong(0));
        Duration remaining = Duration.between(Instant.now(), expiresAt);
        if (remaining.plus(MAX_CLOCK_SKEW).isNegative()) {
            return Finding.failure("token", file + " expired at " + expiresAt + "; replace it with a new token");
        }
        return Finding.ok(
                "token",
                "subject " + claims.path("sub").asString("") + ", valid for another " + Durations.describe(remaining));
    }

    private Finding dns() {
        HostPort target = route.firstHop();
        try {
            String addresses = Stream.of(InetAddress.getAllByName(target.host()))
                    .map(InetAddress::getHostAddress)
                    .collect(Collectors.joining(", "));
            return Finding.ok("DNS", target.host() + " resolves to " + addresses);
        } catch (UnknownHostException _) {
            return Finding.failure(
                    "DNS", target.host() + " cannot be resolved; check the host name and this machine's DNS settings");
        }
    }

    private Finding connection() {
        HostPort target = route.firstHop();
        String name = (route.proxy().isPresent() ? "the proxy " : "") + target;
        try {
            route.connectToFirstHop(CONNECT_TIMEOUT).close();
            return Finding.ok("connection", name + " accepts connections");
        } catch (IOException e) {
            return Finding.failure(
                    "connection",
                    name + ": " + e.getMessage()
                            + "; check that it is running, listens on this address and is not blocked by a firewall");
        }
    }

    Finding tls() {
        Instant before = Instant.now();
        Health health;
        try {
            health = client.health();
        } catch (GatewayException e) {
            // A gateway fails its health check if it can neither reach the gateway that owns the namespace nor become
            // the owner itself. It still serves reads, so this is only a warning.
            return e.reason().filter(READ_ONLY_REASONS::contains).isPresent()
                    ? Finding.warning("TLS", "connected with mutual TLS and HTTP/2, but " + e.getMessage())
                    : failedCall("TLS", e);
        }
        // The gateway read its clock at some unknown moment during the call, and the call can take long because it
        // includes the TLS handshake. Count as clock skew only how far the gateway's time lies before the call's start
        // or after its end.
        Duration skew = Collections.max(List.of(
                Duration.ZERO,
                Duration.between(health.time(), before),
                Duration.between(Instant.now(), health.time())));
        String message = "connected with mutual TLS and HTTP/2; the gateway (version " + health.version() + ") is "
                + health.status()
                + (skew.toSeconds() == 0
                        ? ""
                        : "; its clock differs from this machine's by at least " + skew.toSeconds() + " s");
        return skew.compareTo(MAX_CLOCK_SKEW) > 0
                ? Finding.warning(
                        "TLS",
                        message + "; synchronize the clocks, because token validation allows a difference of only "
                                + MAX_CLOCK_SKEW.toSeconds() + " s")
                : Finding.ok("TLS", message);
    }

    private Finding permission() {
        try {
            Stats stats = client.stats();
            int active = Formats.activeCount(stats);
            return Finding.ok(
                    "permission",
                    "the token was accepted; the namespace has " + active
                            + (active == 1 ? " active node, and " : " active nodes, and ")
                            + (stats.leaderId().isEmpty()
                                    ? "there is no leader"
                                    : "node " + stats.leaderId().getAsInt() + " is the leader"));
        } catch (GatewayException e) {
            return failedCall("permission", e);
        }
    }

    /** Checks whether the gateway's state is current (R2). */
    Finding state() {
        try {
            Duration age = client.stats().age();
            return age.isZero()
                    ? Finding.ok("state", "the gateway's state is current")
                    : Finding.warning("state", Formats.staleness(age) + "; restore its connection to etcd");
        } catch (GatewayException e) {
            return failedCall("state", e);
        }
    }

    List<Finding> peers() {
        try {
            List<Node> nodes = client.nodes().nodes();
            List<Finding> findings = new ArrayList<>();
            boolean isOneMachine = true;
            if (nodes.stream().anyMatch(node -> Host.isLoopback(node.host()))) {
                findings.addAll(loopbackWarnings());
                isOneMachine = findings.isEmpty() && !isGatewayRemote();
            }
            findings.addAll(new PeerCheck().run(nodes, client.nodeId(), isOneMachine));
            return List.copyOf(findings);
        } catch (GatewayException e) {
            return List.of(failedCall("peers", e));
        } catch (IOException e) {
            return List.of(Finding.failure("peers", "cannot find out where the gateway runs: " + e.getMessage()));
        }
    }

    /** Repeats the gateway's warning, because only the gateway knows from where the nodes connect. */
    private List<Finding> loopbackWarnings() {
        return ClusterJson.summary(client).issues().stream()
                .filter(issue -> issue.cause().equals("loopback_address"))
                .map(issue -> Finding.warning("peers", issue.summary() + "; " + issue.remedy()))
                .toList();
    }

    /** Returns false behind a proxy, where the gateway's name may not resolve. */
    private boolean isGatewayRemote() throws IOException {
        return route.proxy().isEmpty()
                && !LocalMachine.has(InetAddress.getByName(route.server().host()));
    }

    /**
     * Turns a failed call into a finding for the given check. A gateway whose state is outdated refuses every call with
     * {@code GATEWAY_BEHIND}, which says nothing about the check that made the call. That refusal is therefore reported
     * under the name "state" instead.
     */
    private static Finding failedCall(String step, GatewayException failure) {
        return failure.reason().equals(Optional.of("GATEWAY_BEHIND"))
                ? Finding.failure(
                        "state",
                        "another gateway has newer state; check this gateway's connection to etcd ("
                                + failure.getMessage() + ")")
                : Finding.failure(step, String.valueOf(failure.getMessage()));
    }

    private Finding registration() {
        if (client.nodeId().isEmpty()) {
            return Finding.failure("registration", "an operator or a reader cannot register; use a node's credentials");
        }
        int nodeId = client.nodeId().getAsInt();
        try {
            if (client.nodes().find(nodeId).isPresent()) {
                return Finding.failure(
                        "registration",
                        "node " + nodeId + " is running, and a test registration would replace its session;"
                                + " stop the node or omit --register");
            }
            // Register the test node as a plain service, which is not leader-eligible. A leader-eligible node could
            // receive the bootstrap grant, and real nodes would then try to join the cluster through the test node.
            try (NodeSession session = client.register(NodeDescription.of(client.localAddress(), 1))) {
                return Finding.ok(
                        "registration",
                        "as a test, node " + nodeId + " was registered in epoch "
                                + session.registration().epoch() + " and then removed");
            }
        } catch (GatewayException e) {
            return Finding.failure("registration", String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void close() {
        client.close();
    }

    static Finding schedule(EnrollmentState state, boolean isWritable, Instant now) {
        String enrolled = "enrolled as " + state.identity() + " of namespace " + state.namespace() + "; ";
        if (state.damage().isPresent()) {
            return Finding.warning(
                    "enrollment",
                    enrolled + "the directory needs a renewal: "
                            + state.damage().get());
        }
        Duration remaining = Duration.between(now, state.renewAt());
        if (state.isValidAt(now) && !remaining.plus(RENEWAL_TOLERANCE).isNegative()) {
            return Finding.ok(
                    "enrollment",
                    enrolled + "the next renewal is due "
                            + (remaining.isNegative() ? "now" : "in " + Durations.describe(remaining))
                            + (isWritable ? "" : ", by another process, because this user cannot write the directory"));
        }
        return Finding.warning(
                "enrollment",
                enrolled + "the renewal was due at " + state.renewAt() + ", and the credentials "
                        + (now.isBefore(state.expiresAt()) ? "expire" : "expired") + " at " + state.expiresAt()
                        + "; they are renewed only while a client or 'rollcall enroll --keep' is running"
                        + (isWritable ? "" : " as a user who can write the directory"));
    }

    static Finding renewal(Enrollment enrollment) {
        try {
            enrollment.checkRenewal();
            return Finding.ok("renewal", "the enrollment port is reachable, and the key is still enrolled");
        } catch (CredentialsException e) {
            return Finding.failure("renewal", String.valueOf(e.getMessage()));
        }
    }
}
