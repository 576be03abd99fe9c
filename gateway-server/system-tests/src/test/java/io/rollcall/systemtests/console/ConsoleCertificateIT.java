package io.rollcall.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.server.access.cert.PemFile;
import io.rollcall.server.app.command.CommandResult;
import io.rollcall.server.testing.RsaKeys;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayClock;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.tls.ServerTrust;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.stream.Stream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives the console a certificate from a CA that neither nodes nor admin.json trust. */
@Tag("e2e")
class ConsoleCertificateIT {
    private final GatewayClock clock = new GatewayClock();
    private final CertificateAuthority publicCa =
            CertificateAuthority.selfSigned(CertificateSpec.authority("CN=Public CA"), clock);

    @TempDir
    private Path dir;

    @Test
    void onlyTheConsolePortPresentsIt_forItsNames_andFollowsChanges() throws Exception {
        try (InProcessGateway gateway = GatewayBuilder.in(dir).enrollment().start()) {
            X509Certificate own = ConsoleHttp.certificate(gateway);
            Path config = gateway.certs().dir().resolve("gateway.yaml");
            String original = Files.readString(config);

            X509Certificate first = issue(Duration.ofDays(90));
            Files.writeString(
                    config, original + "console-certificate: %1$s\nconsole-key-file: %1$s\n".formatted(file()));
            awaitPresented(gateway, first);
            assertThat(presented(gateway, gateway.consoleUrl(), "A.Example.org"))
                    .isEqualTo(first);
            assertThat(presented(gateway, gateway.consoleUrl(), "gateway.internal"))
                    .isEqualTo(own);
            assertThat(presented(gateway, gateway.consoleUrl()))
                    .as("without a name")
                    .isEqualTo(own);
            assertThat(presented(gateway, "https://" + gateway.enrollAddress(), "localhost"))
                    .isEqualTo(own);

            Files.writeString(file(), "");
            gateway.sendSighup();
            gateway.awaitLogged("console-certificate or console-key-file cannot be used");
            awaitPresented(gateway, first);

            awaitPresented(gateway, issue(Duration.ofHours(1)));
            gateway.awaitLogged("console-certificate expires on");

            Files.writeString(config, original);
            awaitPresented(gateway, own);
        }
    }

    @Test
    @Tag("long")
    void theCli_keepsWorkingWithItsAdminJson_atTheSameName() throws Exception {
        X509Certificate certificate = issue(Duration.ofDays(90));
        try (InProcessGateway gateway =
                configured().options(AdminCli.TOKEN_OPTION).start()) {
            assertThat(presented(gateway, gateway.consoleUrl(), "localhost")).isEqualTo(certificate);

            try (ChildProcess cli = gateway.commandLine(
                    dir, "namespace", "list", "--admin=" + AdminCli.at(gateway).adminFile())) {
                assertThat(cli.exitCode()).as(() -> cli.lines().toString()).isZero();
            }
        }
    }

    @Test
    void anExpiredCertificate_failsTheCheck_butNotTheStart() throws Exception {
        issue(Duration.ofHours(-1));
        GatewayBuilder builder = configured();

        CommandResult check = CommandResult.run(Stream.concat(Stream.of("check-config"), builder.arguments().stream())
                .toArray());

        assertThat(check.out()).contains(file() + " expired on");
        assertThat(check.exit()).isEqualTo(1);
        try (InProcessGateway gateway = builder.start()) {
            assertThat(ConsoleHttp.scrape(gateway)).contains("type=\"console_certificate\"} 1");
        }
    }

    private GatewayBuilder configured() {
        return GatewayBuilder.in(dir).options("--console-certificate=" + file(), "--console-key-file=" + file());
    }

    private Path file() {
        return dir.resolve("console.pem");
    }

    /** The key is an RSA key, unlike that of the gateway's own certificate, which clients would prefer. */
    private X509Certificate issue(Duration remaining) throws IOException {
        Credential issued = publicCa.certificate(CertificateSpec.server("CN=console")
                .host("*.example.org")
                .keys(RsaKeys.generate(2048))
                .validity(
                        clock.instant().minus(Duration.ofDays(30)),
                        clock.instant().plus(remaining)));
        Files.writeString(file(), issued.certificatePem() + issued.keyPem());
        return issued.certificate();
    }

    private void awaitPresented(InProcessGateway gateway, X509Certificate expected) {
        gateway.sendSighup();
        await().ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> presented(gateway, gateway.consoleUrl(), "localhost"), expected::equals);
    }

    private X509Certificate presented(InProcessGateway gateway, String url, String... names) throws Exception {
        Path both = Files.writeString(
                dir.resolve("both.pem"),
                publicCa.credential().certificatePem()
                        + Files.readString(gateway.certs().dir().resolve("gateway/ca.pem")));
        try (SSLSocket socket = (SSLSocket) ServerTrust.in("both CAs", PemFile.certificates("CAs", both))
                .sslContext()
                .getSocketFactory()
                .createSocket("localhost", URI.create(url).getPort())) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setServerNames(
                    Stream.of(names).<SNIServerName>map(SNIHostName::new).toList());
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }
}
