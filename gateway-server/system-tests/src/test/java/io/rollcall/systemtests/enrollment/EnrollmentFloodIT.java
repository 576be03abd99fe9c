package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.util.concurrent.Futures;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.net.HostPort;
import io.rollcall.protocol.JoinToken;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.EnrollmentClient.Reply;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.MemberNode;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.v1.HealthCheckRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Floods the enrollment port of a gateway process, with a bounded number of requests on loopback (I4). */
@Tag("long")
@Tag("alone")
class EnrollmentFloodIT {
    private static final int THREADS = 32;
    private static final int MAX_REQUESTS_PER_THREAD = 5_000;
    private static final Duration DURATION = Duration.ofSeconds(20);
    private static final String BUSY_ADDRESS = "127.0.0.2";
    private static final int CLIENT_TIMEOUT_MILLIS = 10_000; // The default deadline of both clients.

    @TempDir
    private Path dir;

    @Test
    void i4_aFlood_getsNoOtherTenantsNodeSuspected_andDoesNotStopItsRenewals() throws Exception {
        GatewayBuilder builder = GatewayBuilder.in(dir).options("--heartbeat-interval=1s", "--node-timeout=10s");
        JoinToken attacker;
        String victim;
        EnrollmentClient victimKey;
        try (EnrollingGateway admin = EnrollingGateway.start(builder)) {
            attacker = admin.token(
                    admin.newNamespace(),
                    new JoinTokenOptions(
                            null,
                            NodeIdRange.DEFAULT,
                            JoinTokenOptions.MAX_USES,
                            Duration.ofHours(1),
                            true,
                            "d".repeat(200)));
            victim = admin.newNamespace();
            victimKey = new EnrollmentClient(victim);
            assertThat(victimKey.enroll(admin.gateway(), admin.token(victim, 1)).identity())
                    .isEqualTo("node/1");
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        try (GatewayProcess gateway = builder.startProcess();
                MemberChannel outdated = new EnrollmentClient(attacker.namespace())
                        .enroll(gateway, attacker)
                        .connect(gateway);
                MemberNode node = new MemberNode(
                        List.of(gateway.target()),
                        gateway.certs().namespace("alpha").nodeDirectory(1))) {
            long revision = node.client().stats().revision().number();
            Instant end = Instant.now().plus(DURATION);
            Multiset<String> results = ConcurrentHashMultiset.create();
            List<Future<?>> floods = new ArrayList<>();
            // Several threads repeat each request, so that even a slow machine exceeds the rate limit of an identity.
            List<Callable<String>> requests = IntStream.range(0, 8)
                    .mapToObj(i -> request(i % 4, gateway, attacker, victim))
                    .toList();
            for (int i = 0; i <= THREADS; i++) {
                Callable<String> request =
                        i == THREADS ? () -> reportInventedVersion(outdated) : requests.get(i % requests.size());
                floods.add(threads.submit(() -> {
                    for (int count = 0;
                            count < MAX_REQUESTS_PER_THREAD && Instant.now().isBefore(end);
                            count++) {
                        results.add(request.call());
                    }
                    return results;
                }));
            }

            Duration slowestRenewal = Duration.ZERO;
            for (; Instant.now().isBefore(end); Thread.sleep(1_000)) {
                Stopwatch elapsed = Stopwatch.createStarted();
                assertThat(victimKey.renew(gateway, "node/1").identity()).isEqualTo("node/1");
                slowestRenewal = Comparators.max(slowestRenewal, elapsed.elapsed());
            }
            floods.forEach(Futures::getUnchecked);

            System.out.println("Flood: " + results + "; slowest renewal: " + slowestRenewal.toMillis() + " ms");
            assertThat(results.elementSet())
                    .contains(
                            "handshake",
                            "join_token_unknown",
                            "issued",
                            "too_many_requests",
                            "renewal requested",
                            "renewal deferred");
            assertThat(node.client().stats().revision().number())
                    .as("alpha's revision, which a suspicion changes")
                    .isEqualTo(revision);
            assertThat(node.lostHeartbeats()).isEmpty();
            assertThat(gateway.log()).noneMatch(line -> line.contains("ERROR"));
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void i4_beside150BusyConnectionsFromOneAddress_allRenewalsFromAnotherSucceed() throws Exception {
        GatewayBuilder builder = GatewayBuilder.in(dir);
        EnrollmentClient node;
        try (EnrollingGateway admin = EnrollingGateway.start(builder)) {
            String namespace = admin.newNamespace();
            node = new EnrollmentClient(namespace);
            assertThat(node.enroll(admin.gateway(), admin.token(namespace, 1)).identity())
                    .isEqualTo("node/1");
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        try (GatewayProcess gateway = builder.startProcess()) {
            SSLContext tls = ConsoleHttp.trusting(gateway.certs().dir().resolve("gateway/ca.pem"));
            int port = HostPort.parse(gateway.enrollAddress(), 1).port();
            String unknown = new EnrollmentClient("unknown").sign("identity", "node/1", Instant.now());
            byte[] hello = clientHello();
            Instant end = Instant.now().plusSeconds(120);
            Multiset<String> results = ConcurrentHashMultiset.create();
            for (int i = 0; i < 150; i++) {
                Callable<String> connection = i % 3 == 0
                        ? () -> post(tls, BUSY_ADDRESS, port, unknown, 100)
                        : () -> abandonHandshake(port, hello);
                threads.submit(() -> {
                    while (!threads.isShutdown() && Instant.now().isBefore(end)) {
                        try {
                            results.add(connection.call());
                        } catch (IOException evicted) {
                            results.add("closed");
                        }
                    }
                    return results;
                });
            }
            await().until(() -> results.count("abandoned") > 3_000);

            List<Long> millis = new ArrayList<>();
            for (int i = 0; i < 9; i++) {
                Thread.sleep(1_000);
                Stopwatch elapsed = Stopwatch.createStarted();
                assertThat(post(tls, "127.0.0.1", port, node.sign("identity", "node/1", Instant.now()), 1))
                        .isEqualTo("HTTP/1.1 200 OK");
                millis.add(elapsed.elapsed().toMillis());
            }
            System.out.println("Flood: " + results + "; renewals in ms: " + millis);
            assertThat(gateway.log()).noneMatch(line -> line.contains("ERROR") || line.contains("\tat "));
        } finally {
            threads.shutdownNow();
        }
    }

    /** Sends a request {@code count} times on a new connection, and returns the status line of the first response. */
    private static String post(SSLContext tls, String from, int port, String body, int count) throws IOException {
        try (Socket socket = tls.getSocketFactory().createSocket("localhost", port, InetAddress.getByName(from), 0)) {
            socket.setSoTimeout(CLIENT_TIMEOUT_MILLIS);
            String request = "POST /v1/enroll HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + body.length() + "\r\n";
            String requests =
                    (request + "\r\n" + body).repeat(count - 1) + request + "Connection: close\r\n\r\n" + body;
            socket.getOutputStream().write(requests.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).split("\r\n", 2)[0];
        }
    }

    private static String abandonHandshake(int port, byte[] hello) throws IOException, InterruptedException {
        try (Socket socket = new Socket("localhost", port, InetAddress.getByName(BUSY_ADDRESS), 0)) {
            socket.getOutputStream().write(hello);
            Thread.sleep(100);
            return "abandoned";
        }
    }

    /** Returns one of four kinds of requests. They are signed in advance where possible, to spare the test's CPU. */
    private static Callable<String> request(int kind, RunningGateway gateway, JoinToken attacker, String victim) {
        JoinToken.Secret secret = attacker.secret().orElseThrow();
        Map<String, String> proof = Map.of("id", secret.id(), "secret", secret.value(), "identity", "node/100000");
        EnrollmentClient key = new EnrollmentClient(kind == 1 ? victim : attacker.namespace());
        String signed = key.sign("join_token", proof, Instant.now());
        return switch (kind) {
            case 0 -> handshakes(gateway);
            case 1, 2 -> () -> result(key.post(gateway, signed));
            default ->
                () -> result(new EnrollmentClient(attacker.namespace())
                        .named("n".repeat(253))
                        .enroll(gateway, attacker));
        };
    }

    private static String reportInventedVersion(MemberChannel node) {
        HealthCheckRequest report = HealthCheckRequest.newBuilder()
                .setEnrollmentVersion(System.nanoTime() + "v".repeat(1_000))
                .build();
        try {
            return NodeCalls.stub(node).healthCheck(report).getRenewalAddressesCount() > 0
                    ? "renewal requested"
                    : "renewal deferred";
        } catch (StatusRuntimeException e) {
            assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            return "report refused";
        }
    }

    private static String result(Reply reply) {
        return reply.status() == 200 ? "issued" : reply.error();
    }

    private static byte[] clientHello() {
        ByteBuffer hello = ByteBuffer.allocate(32 << 10);
        try {
            SSLEngine engine = SSLContext.getDefault().createSSLEngine();
            engine.setUseClientMode(true);
            engine.wrap(ByteBuffer.allocate(0), hello);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException(e);
        }
        return Arrays.copyOf(hello.array(), hello.position());
    }

    /** Repeats one ClientHello, which costs the gateway a key exchange and a signature, and the sender nothing. */
    private static Callable<String> handshakes(RunningGateway gateway) {
        byte[] hello = clientHello();
        int port = HostPort.parse(gateway.enrollAddress(), 1).port();
        return () -> {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.setSoLinger(true, 0);
                socket.setSoTimeout(Math.toIntExact(JvmSetup.TIMEOUT.toMillis()));
                socket.getOutputStream().write(hello);
                return socket.getInputStream().read() >= 0 ? "handshake" : "closed";
            }
        };
    }
}
