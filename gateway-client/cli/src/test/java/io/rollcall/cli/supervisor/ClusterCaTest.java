package io.rollcall.cli.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.pem.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterCaTest {
    @TempDir
    private Path dir;

    private ClusterCa ca;

    @BeforeEach
    void create() throws IOException {
        ca = new ClusterCa(dir);
        ca.create("test");
        ca.certifyMember("fd00::1");
    }

    @Test
    @Tag("e2e")
    void theMembersCertificate_isKept_untilTheHostOrTheCaChanges() throws IOException {
        String first = certify("fd00::1");
        assertThat(certify("fd00::1")).isEqualTo(first);

        String moved = certify("db1");
        assertThat(moved).isNotEqualTo(first);

        ca.create("test");
        assertThat(certify("db1")).isNotEqualTo(moved);
    }

    private String certify(String host) throws IOException {
        new ClusterCa(dir).certifyMember(host);
        return Files.readString(ca.directory().resolve("member.pem"));
    }

    @ParameterizedTest
    @CsvSource({"member.pem, 0", "member.pem, 400", "server.pem, 400", "ca.pem, 0", "ca.pem, 400"})
    void aTruncatedFile_isWrittenAgain(String name, int length) throws IOException {
        Path file = ca.directory().resolve(name);
        Files.writeString(file, Files.readString(file).substring(0, length));

        certify("fd00::1");

        assertThat(file).content().contains("END CERTIFICATE");
    }

    @Test
    void whitespace_doesNotChangeTheFingerprint() throws IOException {
        Path file = dir.resolve("rollcall-ca.pem");
        String text = Files.readString(file);
        for (String pasted : List.of(text + "\n", text.strip(), text.replace("\n", "\r\n"), text.indent(2))) {
            Files.writeString(file, pasted);
            assertThat(new ClusterCa(dir).fingerprint()).isEqualTo(ca.fingerprint());
        }
    }

    @Test
    void aFailedExport_createsAndReplacesNothing() throws IOException {
        assertThatThrownBy(() -> ca.writeClientFiles(dir, Optional.of("app")))
                .hasMessageContaining("already exists; name a new directory");
        assertThatThrownBy(() -> ca.writeClientFiles(dir.resolve("rollcall-ca.pem/app"), Optional.of("app")))
                .hasMessageContaining("its parent is a writable directory");

        ca.store(Arrays.copyOf(ca.content(), 400));
        assertThatThrownBy(() -> ca.writeClientFiles(dir.resolve("a"), Optional.of("app")))
                .hasMessageContaining("correct it");
        assertThat(dir.resolve("a")).doesNotExist();
    }

    @Test
    void s5_anApplication_getsACertificate_onlyIfTheRecipeAllowsIt() throws IOException {
        assertThat(ca.writeClientFiles(dir.resolve("a"), Optional.of("app"))).containsExactly("ca.pem");
        assertThat(dir.resolve("a/ca.pem")).content().doesNotContain("PRIVATE");

        Files.createFile(ca.directory().resolve("allow-clients"));
        assertThat(ca.writeClientFiles(dir.resolve("b"), Optional.of("app"))).contains("cert.pem", "key.pem");
        assertThatThrownBy(() -> ca.writeClientFiles(dir.resolve("c"), Optional.of("a,OU=b")))
                .hasMessageContaining("--user");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            rollcall-tls/member.pem | CN=root,OU=member,O=Rollcall
            rollcall-tls/server.pem | OU=server,O=Rollcall
            named/cert.pem          | CN=shop
            unnamed/cert.pem        | OU=application,O=Rollcall
            """)
    void onlyAMemberAndANamedApplication_haveACommonName(String file, String subject) throws Exception {
        Files.createFile(ca.directory().resolve("allow-clients"));
        ca.writeClientFiles(dir.resolve("named"), Optional.of("shop"));
        ca.writeClientFiles(dir.resolve("unnamed"), Optional.empty());

        var certificate =
                Pem.certificates(Files.readAllBytes(dir.resolve(file))).getFirst();

        assertThat(certificate.getSubjectX500Principal().getName()).isEqualTo(subject);
    }

    @Test
    void theMembersCommonName_isAlsoADnsName_forStateTransfers() throws Exception {
        byte[] pem = Files.readAllBytes(ca.directory().resolve("member.pem"));

        assertThat(Pem.certificates(pem).getFirst().getSubjectAlternativeNames())
                .anyMatch(name -> name.contains("root"));
    }

    @ParameterizedTest
    @CsvSource({"ca.pem", "member.pem"})
    void aNewCertificate_staysValid_ifTheClockIsSetBack(String name) throws Exception {
        byte[] pem = Files.readAllBytes(ca.directory().resolve(name));

        assertThat(Pem.certificates(pem).getFirst().getNotBefore())
                .isBefore(Instant.now().minus(Duration.ofHours(23)));
    }
}
