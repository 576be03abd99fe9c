package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.issuer.Credential;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.BackupCommands;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ClusterConfig;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.LongLivedClient.Closure;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.StatsCalls;
import io.rollcall.systemtests.harness.TenantFiles;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.bouncycastle.asn1.x509.CRLNumber;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code rollcall namespace apply} with gateways on etcd, which start without namespaces. */
@Tag("e2e")
class ApplyIT {
    @TempDir
    private Path dir;

    private TenantFiles files;
    private String apply;

    @BeforeEach
    void createFiles() throws IOException {
        files = new TenantFiles(dir);
        apply = "namespace apply -f " + files.yaml;
        TenantFiles.write(files.crl, crl(1, List.of()));
    }

    private GatewayBuilder gateway(String name) {
        return GatewayBuilder.in(dir.resolve(name))
                .certs(files.certs)
                .onEtcd()
                .options(
                        GatewayPair.LONG_LEASE,
                        AdminCli.TOKEN_OPTION,
                        "--config=" + ClusterConfig.withoutNamespaces(files.yaml));
    }

    @Test
    void i2_anAppliedCrl_cutsANodeOffAtAllGateways_alsoAfterARestore() throws Exception {
        revokeAndRestore(crl(2, List.of(1)));
    }

    @Test
    @Tag("long")
    void i2_aCrlThatExceedsAnEtcdRequest_isAppliedAndRestored() throws Exception {
        Credential ca = files.alpha.issuer().credential();
        Date now = new Date();
        JcaX509v2CRLBuilder list = new JcaX509v2CRLBuilder(ca.certificate(), now);
        list.setNextUpdate(ca.certificate().getNotAfter());
        list.addExtension(Extension.cRLNumber, false, new CRLNumber(BigInteger.TWO));
        Random serials = new Random(1);
        for (int i = 0; i < 79_000; i++) {
            list.addCRLEntry(new BigInteger(159, serials), now, 0);
        }
        list.addCRLEntry(certificate(1).getSerialNumber(), now, 0);
        byte[] der = list.build(new JcaContentSignerBuilder("SHA256withECDSA").build(ca.key()))
                .getEncoded();
        String crl = "-----BEGIN X509 CRL-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der) + "\n-----END X509 CRL-----\n";
        assertThat(crl.length()).isBetween(4_100_000, 4 << 20);

        revokeAndRestore(crl);
    }

    private void revokeAndRestore(String crl) throws Exception {
        String backup = dir.resolve("backup.zip").toString();
        try (InProcessGateway a = gateway("a").start();
                InProcessGateway b = gateway("b").start();
                InProcessGateway c = gateway("c").start()) {
            AdminCli cli = AdminCli.at(b);
            assertThat(cli.ok(apply).out()).contains("namespace alpha created", "namespace beta created");
            await().until(() -> isAdmitted(a, 2) && isAdmitted(c, 2));
            try (LongLivedClient atA = new LongLivedClient(a, files.alpha.node(1), 1);
                    LongLivedClient atB = new LongLivedClient(b, files.alpha.node(1), 1);
                    LongLivedClient atC = new LongLivedClient(c, files.alpha.node(1), 1);
                    LongLivedClient sibling = new LongLivedClient(c, files.alpha.node(2), 2)) {
                TenantFiles.write(files.crl, crl);
                long start = System.nanoTime();
                assertThat(cli.ok(apply).out().lines())
                        .containsExactly("namespace alpha updated: crl", "namespace beta unchanged");
                for (LongLivedClient victim : List.of(atA, atB, atC)) {
                    awaitRevocation(victim);
                }
                System.out.printf(
                        "I2: a CRL of %d bytes cut the node off at three gateways after %d ms (target: 5000 ms)%n",
                        crl.length(),
                        Duration.ofNanos(System.nanoTime() - start).toMillis());
                for (InProcessGateway gateway : List.of(a, b, c)) {
                    assertRevoked(gateway, 1);
                }
                sibling.assertStillConnected();
            }
            BackupCommands.run(0, gateway("a"), "backup", backup);
        }

        GatewayBuilder restored = gateway("d").options("--etcd-prefix=/" + UUID.randomUUID() + "/");
        BackupCommands.run(0, restored, "restore", backup);
        try (InProcessGateway gateway = restored.start();
                MemberChannel sibling = node(gateway, 2)) {
            assertThat(listed(sibling)).contains(2);
            assertRevoked(gateway, 1);
        }
    }

    @Test
    void i3_aDryRunOrARefusal_changesNothing_andARefusalStopsNoOtherNamespace() throws Exception {
        try (InProcessGateway gateway = gateway("a").start()) {
            AdminCli cli = AdminCli.at(gateway);
            assertThat(cli.ok(apply + " --dry-run").out()).contains("namespace alpha created (dry run)");
            assertThat(cli.ok("namespace list --json").json()).isEmpty();

            Files.delete(files.crl);
            assertOnlyAlphaFails(cli.run(apply), "cannot read " + files.crl, "created");
            TenantFiles.write(files.crl, crl(2, List.of(1)));
            assertThat(cli.ok(apply + " --json").json())
                    .map(reply -> reply.get("result").asString())
                    .containsExactly("created", "unchanged");

            TenantFiles.write(files.crl, crl(1, List.of()));
            assertOnlyAlphaFails(cli.run(apply), "older", "unchanged");
            assertRevoked(gateway, 1);
            assertThat(isAdmitted(gateway, 2)).isTrue();
        }
    }

    private static void assertOnlyAlphaFails(AdminCli.Result result, String cause, String resultOfBeta) {
        assertThat(result.err())
                .startsWith("rollcall: namespace alpha: ")
                .contains(cause)
                .hasLineCount(1);
        assertThat(result.out()).startsWith("namespace beta " + resultOfBeta).hasLineCount(1);
        assertThat(result.exitCode()).isNotZero();
    }

    @Test
    @Tag("long")
    void watch_updatesOnlyExistingTrust_andSurvivesABadFileAnOutageAndANewToken() throws Exception {
        try (InProcessGateway first = gateway("a").start()) {
            AdminCli cli = AdminCli.at(first);
            cli.ok(apply);
            cli.ok("namespace delete beta --yes");
            TenantFiles.write(files.yaml, files.withAlphaSetting("bootstrap-policy: when-empty"));
            String[] command = (apply + " --watch --timeout=15s --admin " + cli.adminFile()).split(" ");
            try (ChildProcess watch = ChildProcess.rollcall(List.of(), List.of(), Map.of(), command)) {
                watch.awaitLine("namespace alpha unchanged");
                watch.awaitLine("rollcall: namespace beta: ");

                Files.writeString(files.crl, crl(2, List.of(1)).substring(0, 100));
                assertThat(watch.awaitLine("rollcall: namespace alpha: ")).contains("crl");
                Files.writeString(files.crl, crl(2, List.of(1)));
                watch.awaitLine("namespace alpha updated: crl");
                assertRevoked(first, 1);

                first.shutDown();
                TenantFiles.write(files.crl, crl(3, List.of(1, 2)));
                watch.awaitText("cannot connect to");
                String valid = Files.readString(cli.adminFile());
                TenantFiles.write(cli.adminFile(), valid.replace(AdminCli.TOKEN.secret(), "expired"));
                try (InProcessGateway second = gateway("a")
                                .options("--console-port="
                                        + URI.create(first.consoleUrl()).getPort())
                                .start();
                        MemberChannel bystander = node(second, 4)) {
                    TenantFiles.write(files.crl, crl(4, List.of(1, 2, 3)));
                    watch.awaitText("is unknown, has expired or was revoked");
                    assertThat(isAdmitted(second, 3)).isTrue();
                    TenantFiles.write(cli.adminFile(), valid);
                    await().pollInterval(Duration.ofMillis(500)).until(() -> !isAdmitted(second, 3));
                    assertRevoked(second, 2);
                    assertThat(NodeCalls.bootstrapPolicy(bystander)).isEqualTo("once");
                    assertThat(cli.ok("namespace list").out()).contains("alpha").doesNotContain("beta");
                }
                assertThat(watch.terminate()).isZero();
            }
        }
    }

    private X509Certificate certificate(int node) {
        return files.alpha.node(node).credential().certificate();
    }

    private String crl(long crlNumber, List<Integer> revokedNodes) {
        return TestCrls.numbered(
                files.alpha.issuer(),
                crlNumber,
                revokedNodes.stream().map(this::certificate).toArray(X509Certificate[]::new));
    }

    private static void awaitRevocation(LongLivedClient victim) throws Exception {
        for (CompletableFuture<Closure> closure : victim.closures()) {
            assertThat(closure.get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                            .reason())
                    .isIn("UNAUTHENTICATED CREDENTIAL_REVOKED", "closed");
        }
    }

    private static boolean isAdmitted(RunningGateway gateway, int id) throws Exception {
        try (MemberChannel node = node(gateway, id)) {
            return StatsCalls.refusal(node.channel()).isEmpty();
        }
    }

    private void assertRevoked(RunningGateway gateway, int node) throws Exception {
        assertThat(isAdmitted(gateway, node)).isFalse();
        assertThat(new AuditLines(gateway.dataDir()).awaitRefusalOf(certificate(node)))
                .containsIgnoringCase("revoked");
    }
}
