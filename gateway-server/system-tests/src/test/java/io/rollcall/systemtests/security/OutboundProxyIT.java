package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.server.testing.FakeJwksServer;
import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.TenantFiles;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a gateway whose OIDC provider and key URL have a name that only a real Squid can resolve. */
@Tag("long")
class OutboundProxyIT {
    @TempDir
    private Path dir;

    @Test
    void theProviderAndTheKeys_areReachedThroughTheProxy_andEtcdDirectly() throws Exception {
        CertificateAuthority ca = TenantFiles.newAuthority("issuer");
        Path caFile =
                Files.writeString(dir.resolve("issuer-ca.pem"), ca.credential().certificatePem());
        DevCerts certs = DevCerts.in(dir.resolve("certs"));
        certs.issue(NodeRange.parse("alpha:1-1"));
        CertificateSpec names = CertificateSpec.server("CN=issuer").host("issuer.test");
        int proxyPort = TestPorts.reserve();
        try (FakeJwksServer keys = new FakeJwksServer(ca.certificate(names));
                FakeJwksServer provider = new FakeJwksServer(ca.certificate(names));
                ChildProcess squid = startSquid(proxyPort)) {
            squid.awaitText("Accepting HTTP Socket connections");
            keys.serve(Files.readString(certs.dir().resolve("alpha/jwks.json")));
            String issuer = provider.url().replace("localhost", "issuer.test").replace("/jwks.json", "");
            provider.serve("""
                    {"issuer": "%1$s", "authorization_endpoint": "%1$s/sign-in", "jwks_uri": "%1$s/keys",
                     "response_types_supported": ["code"], "subject_types_supported": ["public"]}""".formatted(issuer));
            TenantFiles.write(
                    certs.configuration(),
                    Files.readString(certs.configuration())
                            .replace(
                                    "alpha/jwks.json",
                                    keys.url().replace("localhost", "issuer.test") + "\n    jwks-ca: " + caFile));
            List<String> jvmOptions = GatewayJvm.shippedOptions();
            jvmOptions.add("-Djdk.net.hosts.file="
                    + Files.writeString(dir.resolve("jvm-hosts"), "127.0.0.1 localhost etcd.test\n"));
            // Squid refuses every host but issuer.test, so the gateway starts only if it reaches etcd directly.
            try (GatewayProcess gateway = GatewayBuilder.in(dir)
                    .certs(certs)
                    .onEtcd()
                    .options(
                            "--etcd-endpoints=http://etcd.test:"
                                    + SharedEtcd.get().addresses().getFirst().port(),
                            "--advertise-host=localhost",
                            "--oidc-issuer=" + issuer,
                            "--oidc-ca=" + caFile)
                    .startProcess(new GatewayJvm()
                            .options(jvmOptions)
                            .environment(Map.of(
                                    "https_proxy",
                                    "http://ana:open%2Dsesame@127.0.0.1:" + proxyPort,
                                    "no_proxy",
                                    "other.test")))) {
                await().until(() -> !keys.requests().isEmpty());
                assertThat(new ConsoleHttp(gateway)
                                .get("/signin/oidc", HttpResponse.BodyHandlers.discarding(), "Accept", "text/html")
                                .headers()
                                .firstValue("Location"))
                        .as("%s", gateway.log())
                        .hasValueSatisfying(location -> assertThat(location).startsWith(issuer + "/sign-in"));
                assertThat(keys.headerNames()).contains("Accept").doesNotContain("Proxy-authorization");
            }
        }
    }

    private ChildProcess startSquid(int port) throws IOException {
        // Squid refuses to run as root, so another user reads these files.
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path hosts = Files.writeString(dir.resolve("hosts"), "127.0.0.1 issuer.test\n");
        String password = Base64.getEncoder().encodeToString("ana:open-sesame".getBytes(StandardCharsets.UTF_8));
        Path file = Files.writeString(dir.resolve("squid.conf"), """
                http_port 127.0.0.1:%d
                acl issuer dstdomain -n issuer.test
                acl password req_header Proxy-Authorization ^Basic.%s$
                http_access allow CONNECT issuer password
                http_access deny all
                hosts_file %s
                dns_nameservers 127.0.0.1
                visible_hostname proxy.test
                shutdown_lifetime 0 seconds
                max_filedescriptors 1024
                # An unpacked Squid has none of its default files.
                pid_filename none
                access_log none
                cache_log /dev/null
                mime_table /dev/null
                icon_directory /
                unlinkd_program /bin/true
                logfile_daemon /bin/true
                pinger_enable off
                """.formatted(port, password, hosts));
        return ChildProcess.command(
                List.of(Tool.SQUID.path(), "-N", "-d", "1", "-n", "rollcall" + port, "-f", file.toString()), Map.of());
    }
}
