package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.Credential;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.ConsoleProbes;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.MemberNode;
import io.rollcall.systemtests.harness.ProcessMemory;
import io.rollcall.systemtests.harness.StatsCalls;
import io.rollcall.systemtests.harness.TenantFiles;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetStatsRequest;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a tenant cannot use its trust bundle to make handshakes so expensive that another tenant is affected. All
 * CAs of the namespace alpha have the same name, and its client's certificate does not identify the issuer's key.
 */
@Tag("long")
@Tag("alone")
@Timeout(600)
class LargeTrustBundleIT {
    private static final int CONCURRENT_HANDSHAKES = 16;
    private static final int ROUNDS = 10;
    private static final long HEAP_TOLERANCE_BYTES = 16 << 20;

    @TempDir
    private Path dir;

    private TenantFiles files;

    @Test
    void i4_handshakesAgainstALargeBundle_doNotAffectAnotherTenant() throws Exception {
        files = new TenantFiles(dir);
        TenantFiles.write(files.bundle, files.original(files.bundle) + authorities(99));
        Credential unknown = authority()
                .certificate(files.alpha.nodeSpec(1).withoutKeyIdentifiers().signedBy("SHA3-512withECDSA"));
        try (GatewayProcess gateway = files.gateway(dir)
                        .options("--heartbeat-interval", "1s", "--node-timeout", "6s")
                        .startProcess();
                MemberNode beta = new MemberNode(List.of(gateway.target()), files.beta.nodeDirectory(1))) {
            ConsoleHttp console = new ConsoleHttp(gateway);
            assertThat(console.signIn("admin", gateway.consolePassword())).isEqualTo(303);
            assertThat(ConsoleHttp.scrape(gateway)).doesNotContainPattern(ConsoleHttp.ACTIVE_ALARM);
            long heapBefore = ProcessMemory.of(gateway).heap();
            long revision = betaRevision(gateway);

            handshake(gateway, unknown, console);

            TenantFiles.write(files.bundle, files.original(files.bundle) + authorities(499));
            await().until(() -> ConsoleHttp.scrape(gateway).contains("type=\"trust_policy\"} 1.0"));
            gateway.awaitLogged("contains 500 CAs (expected: at most 100)");
            handshake(gateway, unknown, console);

            assertThat(betaRevision(gateway))
                    .as("beta's revision, which a suspected node would change")
                    .isEqualTo(revision);
            assertThat(beta.lostHeartbeats()).isEmpty();
            assertThat(gateway.log()).noneMatch(line -> line.contains(" ERROR ") || line.contains("atchdog"));
            assertThat(ProcessMemory.of(gateway).heap()).isLessThan(heapBefore + HEAP_TOLERANCE_BYTES);
        }
    }

    /** Runs bursts of handshakes that the gateway refuses, and uses the console and the probes during each burst. */
    private void handshake(GatewayProcess gateway, Credential credential, ConsoleHttp console) throws Exception {
        ConsoleProbes probes = new ConsoleProbes(gateway);
        ExecutorService clients = Executors.newFixedThreadPool(CONCURRENT_HANDSHAKES);
        Duration cpuBefore = cpuTime(gateway);
        try {
            for (int round = 0; round < ROUNDS; round++) {
                List<Future<String>> refusals = new ArrayList<>();
                for (int i = 0; i < CONCURRENT_HANDSHAKES; i++) {
                    refusals.add(clients.submit(() -> {
                        try (MemberChannel channel = new MemberChannel(gateway, credential, null)) {
                            return StatsCalls.refusal(channel.channel());
                        }
                    }));
                }
                assertThat(probes.live()).startsWith("200");
                assertThat(probes.ready()).startsWith("200");
                assertThat(console.page("/")).contains("beta");
                for (Future<String> refusal : refusals) {
                    assertThat(refusal.get()).startsWith("UNAVAILABLE");
                }
            }
        } finally {
            clients.shutdownNow();
            System.out.println("CPU time of the gateway per handshake: "
                    + cpuTime(gateway).minus(cpuBefore).toMillis() / (ROUNDS * CONCURRENT_HANDSHAKES) + " ms");
        }
    }

    private static Duration cpuTime(GatewayProcess gateway) {
        return ProcessHandle.of(gateway.process().pid())
                .flatMap(process -> process.info().totalCpuDuration())
                .orElse(Duration.ZERO);
    }

    private long betaRevision(GatewayProcess gateway) throws Exception {
        try (MemberChannel channel = new MemberChannel(gateway, files.beta.operator())) {
            return GatewayServiceGrpc.newBlockingStub(channel.channel())
                    .getStats(GetStatsRequest.getDefaultInstance())
                    .getRevision();
        }
    }

    private static String authorities(int count) throws GeneralSecurityException {
        StringBuilder pem = new StringBuilder();
        for (int i = 0; i < count; i++) {
            pem.append(authority().credential().certificatePem());
        }
        return pem.toString();
    }

    /** Creates a CA with a P-521 key, the curve with the slowest signature verification. */
    private static CertificateAuthority authority() throws GeneralSecurityException {
        KeyPairGenerator keys = KeyPairGenerator.getInstance("EC");
        keys.initialize(new ECGenParameterSpec("secp521r1"));
        return CertificateAuthority.selfSigned(
                DevCerts.authoritySpec("alpha").keys(keys.generateKeyPair()), Clock.systemUTC());
    }
}
