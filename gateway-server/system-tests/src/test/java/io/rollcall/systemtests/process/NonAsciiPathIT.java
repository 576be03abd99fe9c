package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests non-ASCII paths in the {@code C} locale, which is the default for many services. The JVM cannot represent such
 * paths in that locale. The gateway must report the problem and suggest a fix, whether the path comes from an option,
 * the configuration file or the working directory.
 */
@Tag("e2e")
class NonAsciiPathIT {
    private static final String REMEDY = "set LC_ALL=C.UTF-8";
    private static final String UNREPRESENTABLE =
            "cannot be represented in the file name encoding ANSI_X3.4-1968 of the current locale; " + REMEDY;

    @TempDir
    private Path dir;

    private Path nonAsciiDir;
    private Path yaml;

    @BeforeEach
    void createCertificates() throws Exception {
        nonAsciiDir = dir.resolve("Daten\u00e4\u4e2d");
        DevCerts certs = DevCerts.in(nonAsciiDir.resolve("certs"));
        certs.issue(List.of(NodeRange.parse("alpha:1-1")));
        yaml = certs.configuration();
    }

    private static GatewayJvm inLocale(String locale) {
        return new GatewayJvm().environment(Map.of("LC_ALL", locale));
    }

    private static ChildProcess gateway(List<String> wrapper, Object... arguments) {
        List<String> texts = new ArrayList<>();
        for (Object argument : arguments) {
            texts.add(argument.toString());
        }
        return inLocale("C").wrappedIn(wrapper).run(texts);
    }

    private static void assertRefused(ChildProcess process, int code, String... expectedTexts) throws Exception {
        try (process) {
            assertThat(process.exitCode()).isEqualTo(code);
            String printed = String.join("\n", process.lines());
            assertThat(printed).contains(expectedTexts).contains(REMEDY);
            assertThat(printed).doesNotContain("\tat ").doesNotContain("Exception");
        }
    }

    @Test
    void aNonAsciiConfigPath_isRefused() throws Exception {
        assertRefused(gateway(List.of(), "--config", yaml), 2, "argument 3 is not UTF-8");
    }

    @Test
    void aNonAsciiPathOption_isRefused() throws Exception {
        Path plain = Files.createDirectories(dir.resolve("plain")).resolve("gateway.yaml");
        Files.writeString(plain, Files.readString(yaml));
        assertRefused(gateway(List.of(), "--config", plain, "--data-dir", nonAsciiDir), 2, "argument 5 is not UTF-8");
    }

    @Test
    void everyNonAsciiPathInTheConfigFile_isReported() throws Exception {
        Path plain = Files.createDirectories(dir.resolve("plain")).resolve("gateway.yaml");
        Files.writeString(
                plain,
                Files.readString(yaml)
                        .replace("alpha/ca.pem", "\u00e4/ca.pem\n    crl: \u00e4/crl.pem")
                        .replace("alpha/jwks.json", "\u00e4/jwks.json")
                        .replace("gateway/key.pem", "\u00e4/key.pem"));
        assertRefused(
                gateway(List.of(), "--config", plain),
                2,
                UNREPRESENTABLE,
                "namespaces.alpha.trust-bundle: '",
                "namespaces.alpha.crl: '",
                "namespaces.alpha.jwks: '",
                "tls-key-file: invalid value");
    }

    @Test
    void aRelativePathInANonAsciiWorkingDirectory_isRefused() throws Exception {
        assertRefused(
                gateway(List.of("env", "-C", nonAsciiDir.toString()), "--config", "certs/gateway.yaml"),
                2,
                UNREPRESENTABLE,
                "'certs/gateway.yaml' (the path is relative, and the working directory's name has characters");
    }

    @Test
    void backupAndAuditVerify_refuseNonAsciiPaths() throws Exception {
        String data = nonAsciiDir.resolve("data").toString();
        assertRefused(inLocale("C").command("backup", "--data-dir", data, "copy.db"), 2, "argument 3 is not UTF-8");
        assertRefused(inLocale("C").command("audit", "verify", data), 2, "argument 3 is not UTF-8");
    }

    @Test
    void withAUtf8Locale_theGatewayStarts() throws Exception {
        try (ChildProcess gateway =
                inLocale("C.UTF-8").run(GatewayBuilder.in(nonAsciiDir).arguments())) {
            gateway.awaitLine("Gateway ready:");
            assertThat(nonAsciiDir.resolve("data/registry.db")).exists();
        }
    }
}
