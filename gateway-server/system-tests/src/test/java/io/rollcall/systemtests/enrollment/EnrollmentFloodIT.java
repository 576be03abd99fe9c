package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.util.concurrent.Futures;
import io.rollcall.join.JoinToken;
import io.rollcall.net.HostPort;
import io.rollcall.records.JoinTokenOptions;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.EnrollmentClient.Reply;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberNode;
import io.rollcall.systemtests.harness.RunningGateway;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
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

    @TempDir
    private Path dir;

    @Test
    void i4_aFlood_getsNoOtherTenantsNodeSuspected_andDoesNotStopItsRenewals() throws Exception {
        GatewayBuilder builder = GatewayBuilder.in(dir).options("--heartbeat-interval=1s", "--node-timeout=10s");
        JoinToken attacker;
        String victim;
        EnrollmentClient victimKey;
        try (EnrollingGateway admin = EnrollingGateway.start(builder)) {
            attacker = admin.token(admin.newNamespace(), JoinTokenOptions.MAX_USES);
            victim = admin.newNamespace();
            victimKey = new EnrollmentClient(victim);
            assertThat(victimKey.enroll(admin.gateway(), admin.token(victim, 1)).identity())
                    .isEqualTo("node/1");
        }
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try (GatewayProcess gateway = builder.startProcess();
                MemberNode node = new MemberNode(
                        List.of(gateway.target()),
                        gateway.certs().namespace("alpha").nodeDirectory(1))) {
            long revision = node.client().stats().revision().number();
            Instant end = Instant.now().plus(DURATION);
            Multiset<String> results = ConcurrentHashMultiset.create();
            List<Future<?>> floods = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                Callable<String> request = request(i, gateway, attacker, victim);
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
            assertThat(results.elementSet()).contains("handshake", "join_token_unknown", "issued", "too_many_requests");
            assertThat(node.client().stats().revision().number())
                    .as("alpha's revision, which a suspicion changes")
                    .isEqualTo(revision);
            assertThat(node.lostHeartbeats()).isEmpty();
            assertThat(gateway.log()).noneMatch(line -> line.contains("ERROR"));
        } finally {
            threads.shutdownNow();
        }
    }

    /** Returns one of four kinds of requests. They are signed in advance where possible, to spare the test's CPU. */
    private static Callable<String> request(int thread, RunningGateway gateway, JoinToken attacker, String victim) {
        JoinToken.Secret secret = attacker.secret().orElseThrow();
        Map<String, String> proof = Map.of("id", secret.id(), "secret", secret.value());
        EnrollmentClient key = new EnrollmentClient(thread % 4 == 1 ? victim : attacker.namespace());
        String signed = key.sign("join_token", proof, Instant.now());
        return switch (thread % 4) {
            case 0 -> handshakes(gateway);
            case 1, 2 -> () -> result(key.post(gateway, signed));
            default -> () -> result(new EnrollmentClient(attacker.namespace()).enroll(gateway, attacker));
        };
    }

    private static String result(Reply reply) {
        return reply.status() == 200 ? "issued" : reply.error();
    }

    /** Repeats one ClientHello, which costs the gateway a key exchange and a signature, and the sender nothing. */
    private static Callable<String> handshakes(RunningGateway gateway) {
        ByteBuffer hello = ByteBuffer.allocate(32 << 10);
        try {
            SSLEngine engine = SSLContext.getDefault().createSSLEngine();
            engine.setUseClientMode(true);
            engine.wrap(ByteBuffer.allocate(0), hello);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException(e);
        }
        int port = HostPort.parse(gateway.enrollAddress(), 1).port();
        return () -> {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.setSoLinger(true, 0);
                socket.setSoTimeout(Math.toIntExact(JvmSetup.TIMEOUT.toMillis()));
                socket.getOutputStream().write(hello.array(), 0, hello.position());
                return socket.getInputStream().read() >= 0 ? "handshake" : "closed";
            }
        };
    }
}
