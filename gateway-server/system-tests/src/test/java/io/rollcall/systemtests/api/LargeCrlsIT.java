package io.rollcall.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.issuer.Credential;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.ProcessMemory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.TBSCertList;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V2TBSCertListGenerator;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Offers twelve CRLs of 4 MB to a gateway with the heap of a container of 512 MiB. */
@Tag("long")
@Tag("alone")
@Timeout(600)
class LargeCrlsIT {
    private static final List<String> TENANTS =
            IntStream.range(10, 22).mapToObj(number -> "tenant-" + number).toList();
    private static final int ENTRIES = 185_000;

    @TempDir
    private Path dir;

    private DevCerts certs;

    @BeforeEach
    void createTenants() throws Exception {
        certs = DevCerts.in(dir.resolve("certs"));
        certs.issue(TENANTS.stream().map(name -> NodeRange.of(name, 1, 3)).toList());
        Files.writeString(
                certs.configuration(),
                Files.readString(certs.configuration()).replaceAll("( +)jwks: (.*)/jwks.json", "$0\n$1crl: $2/crl"));
        for (String name : TENANTS) {
            writeCrl(name, 1, 0);
            Files.writeString(
                    certs.dir().resolve(name + "/namespace.yaml"),
                    "namespaces: {" + name + ": {trust-bundle: ca.pem, jwks: jwks.json, crl: crl, issuer: '"
                            + certs.namespace(name).name().issuer() + "'}}");
        }
    }

    /** Revokes the nodes up to {@code lastRevoked}. Short serial numbers in DER need the most memory for each byte. */
    private void writeCrl(String name, int lastRevoked, int otherEntries) throws Exception {
        Credential ca = certs.namespace(name).issuer().credential();
        ContentSigner signer = new JcaContentSignerBuilder("SHA256withECDSA").build(ca.key());
        Time now = new Time(Date.from(Instant.now()));
        V2TBSCertListGenerator crl =
                new V2TBSCertListGenerator(); // X509v2CRLBuilder would format the date for each entry.
        crl.setIssuer(
                X500Name.getInstance(ca.certificate().getSubjectX500Principal().getEncoded()));
        crl.setThisUpdate(now);
        crl.setSignature(signer.getAlgorithmIdentifier());
        for (int id = 1; id <= lastRevoked; id++) {
            crl.addCRLEntry(
                    new ASN1Integer(certs.namespace(name)
                            .node(id)
                            .credential()
                            .certificate()
                            .getSerialNumber()),
                    now,
                    0);
        }
        IntStream.range(0, otherEntries).forEach(serial -> crl.addCRLEntry(new ASN1Integer(serial), now, 0));
        TBSCertList content = crl.generateTBSCertList();
        signer.getOutputStream().write(content.getEncoded());
        ASN1Encodable[] parts = {content, signer.getAlgorithmIdentifier(), new DERBitString(signer.getSignature())};
        byte[] der = new DERSequence(parts).getEncoded();
        Files.move(
                Files.write(dir.resolve("crl"), der),
                certs.dir().resolve(name + "/crl"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private GatewayProcess start(String name, UnaryOperator<GatewayBuilder> store, String heap) {
        return store.apply(GatewayBuilder.in(dir.resolve(name)).certs(certs))
                .options(AdminCli.TOKEN_OPTION)
                .startProcess(new GatewayJvm().heap(heap));
    }

    private boolean admits(GatewayProcess gateway, String name, int id) throws Exception {
        DevCredentials node = certs.namespace(name).node(id);
        try (MemberChannel channel = new MemberChannel(gateway, node.credential(), node.token())) {
            NodeCalls.listed(channel);
            return true;
        } catch (StatusRuntimeException refused) {
            return false;
        }
    }

    /** Each tenant is served, either with its large CRL or with the previous one. */
    private void assertServes(GatewayProcess gateway, List<String> refused) throws Exception {
        assertThat(refused).hasSize(4);
        for (String name : TENANTS) {
            assertThat(List.of(admits(gateway, name, 1), admits(gateway, name, 2), admits(gateway, name, 3)))
                    .as(name)
                    .containsExactly(false, refused.contains(name), true);
        }
    }

    private static List<String> withAlarm(GatewayProcess gateway) {
        return TENANTS.stream()
                .filter(name -> gateway.log().stream()
                        .anyMatch(line ->
                                line.contains(name + ": the new trust bundle") && line.contains("memory budget")))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void i4_crlFiles_areRefusedBeyondTheBudget_andARestartServesTheSame(boolean whileRunning) throws Exception {
        try (GatewayProcess gateway = start("a", UnaryOperator.identity(), "341m")) {
            long heap = ProcessMemory.of(gateway).heap();
            if (!whileRunning) {
                gateway.shutDown();
            }
            for (String name : TENANTS) {
                writeCrl(name, 2, ENTRIES);
            }
            if (whileRunning) {
                await().atMost(Duration.ofMinutes(2))
                        .until(() -> withAlarm(gateway).size() == 4);
                assertServes(gateway, withAlarm(gateway));
                System.out.println("CRLs: " + (ProcessMemory.of(gateway).heap() - heap) + " bytes of heap, and "
                        + MemoryBudgetIT.claimed(gateway) + " claimed");
            }
        }
        try (GatewayProcess gateway = start("a", UnaryOperator.identity(), "341m")) {
            assertServes(gateway, withAlarm(gateway));
        }
    }

    @Test
    void i4_appliedCrls_areRefusedBeyondTheBudget_andASmallerGatewayServesTheOthers() throws Exception {
        try (GatewayProcess gateway = start("a", GatewayBuilder::onEtcd, "341m");
                GatewayProcess smaller = start("b", GatewayBuilder::onEtcd, "300m")) {
            List<String> refused = new ArrayList<>();
            for (String name : TENANTS) {
                writeCrl(name, 2, ENTRIES);
                AdminCli.Result result = apply(gateway, name);
                if (result.exitCode() != 0) {
                    assertThat(result.err()).contains("memory budget", "-Xmx");
                    refused.add(name);
                }
            }
            for (String name : TENANTS.subList(0, 3)) {
                writeCrl(name, 2, ENTRIES + 1);
            }
            List<CompletableFuture<AdminCli.Result>> replacements = TENANTS.subList(0, 3).stream()
                    .map(name ->
                            CompletableFuture.supplyAsync(() -> apply(gateway, name), task -> new Thread(task).start()))
                    .toList();
            assertThat(replacements).map(CompletableFuture::join).allMatch(result -> result.exitCode() == 0);

            assertThat(withAlarm(gateway)).isEqualTo(refused);
            assertServes(gateway, refused);
            smaller.awaitLogged("the memory budget is exhausted");
            await().untilAsserted(() -> assertServes(smaller, refused));
            smaller.shutDown();
            try (GatewayProcess restarted = start("b", GatewayBuilder::onEtcd, "300m")) {
                assertServes(restarted, refused);
            }
        }
    }

    private AdminCli.Result apply(GatewayProcess gateway, String name) {
        return AdminCli.at(gateway).run("namespace apply -f " + certs.dir().resolve(name + "/namespace.yaml"));
    }
}
