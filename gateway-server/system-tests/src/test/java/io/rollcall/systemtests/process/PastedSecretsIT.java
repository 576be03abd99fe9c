package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.server.app.command.Main;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.TenantFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.ObjectMapper;

/** Gives each setting that names a secret's file the secret itself, and searches all output for it. */
@Tag("e2e")
class PastedSecretsIT {
    private static final String MARK = "S3cr3t";
    private static final String PEM = "-----BEGIN KEY-----\n" + MARK + "/" + MARK + "==\n-----END KEY-----";
    private static final List<String> SECRETS =
            List.of(MARK, PEM, "/" + MARK.repeat(60), "-h" + MARK, "user:" + MARK + "\0");

    @TempDir
    private static Path shared;

    private static TenantFiles files;

    @BeforeAll
    static void createFiles() throws IOException {
        files = new TenantFiles(shared);
    }

    static Stream<String> settings() {
        return Setting.all().stream().filter(Setting::isSecretFile).map(Setting::name);
    }

    /** Returns a configuration in which the gateway uses the setting, which itself has no value yet. */
    private static Map<String, Object> using(String setting) {
        Map<String, Object> config =
                new HashMap<>(Map.of("dev", true, "trust-domain", DevCerts.TRUST_DOMAIN, "namespaces", Map.of()));
        config.put("data-dir", shared.resolve("data").toString());
        config.put("tls-ca", "gateway/ca.pem");
        if (!setting.equals("tls-ca-key-file")) {
            config.putAll(Map.of("tls-certificate", "gateway/cert.pem", "tls-key-file", "gateway/key.pem"));
        }
        if (setting.matches("(etcd|peer)-.*")) {
            config.putAll(Map.of("store", "etcd", "etcd-endpoints", "localhost:1", "peer-port", 0));
            config.putAll(Map.of("peer-certificate", "gateway/peer/cert.pem", "peer-key-file", "gateway/peer/key.pem"));
            config.put("peer-ca", "gateway/ca.pem");
        }
        config.putAll(
                switch (setting) {
                    case "etcd-key-file" -> Map.of("etcd-ca", "gateway/ca.pem", "etcd-certificate", "gateway/cert.pem");
                    case "master-key-file" -> Map.of("public-addresses", "localhost", "enroll-port", "0");
                    case "console-key-file" -> Map.of("console-certificate", "gateway/cert.pem");
                    case "oidc-client-secret-file" -> Map.of("oidc-issuer", "https://localhost:1");
                    default -> Map.<String, String>of();
                });
        config.remove(setting);
        return config;
    }

    /** Writes the configuration file, and returns the option that selects it. */
    private static String config(String setting, Map<String, ?> more) throws IOException {
        Map<String, Object> config = using(setting);
        config.putAll(more);
        Path file = files.certs.dir().resolve("pasted.yaml");
        TenantFiles.write(file, new ObjectMapper().writeValueAsString(config));
        return "--config=" + file;
    }

    private static String run(String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        Main.run(writer, writer, arguments);
        assertThat(output.toString()).doesNotContain(MARK);
        return output.toString();
    }

    @ParameterizedTest
    @MethodSource("settings")
    void theCheck_namesTheSetting_butNotItsValue(String setting) throws IOException {
        assertHidden(setting, PEM);
    }

    @ParameterizedTest
    @MethodSource("settings")
    void noFormOfSecret_isShown(String setting) throws IOException {
        for (String secret : SECRETS) {
            assertHidden(setting, secret);
        }
    }

    private static void assertHidden(String setting, String secret) throws IOException {
        String bare = setting.replace("-file", "");
        assertThat(run("check-config", config(setting, Map.of(setting, secret))))
                .contains(setting + ": ");
        assertThat(run("check-config", config(setting, Map.of(bare, secret))))
                .contains(bare + ": unknown key; did you mean '" + setting + "'?");
        String config = config(setting, Map.of());
        assertThat(run("check-config", config, "--" + setting, secret)).contains(setting);
        assertThat(run("check-config", config, "--" + setting + "=" + secret)).contains(setting);
        assertThat(run("check-config", "--" + bare + "=" + secret)).contains("did you mean '--" + setting + "'?");
        run("check-config", "--" + bare, secret);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "serve",
                "backup",
                "restore",
                "adopt-restore",
                "reset-admin-password",
                "reset-admin-token",
                "init --dns-name=a"
            })
    void aSecretThatTheShellHasSplit_isNotShown(String command) {
        assertThat(run((command + " --tls-key-file " + PEM + " --prot 1").split("\\s")))
                .contains("--prot: unknown option");
    }

    @Test
    void aTokenInPlaceOfItsHash_isNotShown() throws IOException {
        assertThat(run("check-config", config("", Map.of("admin-token-sha256", MARK))))
                .contains("admin-token-sha256: invalid value");
    }

    @ParameterizedTest
    @CsvSource({"doctor,--key", "doctor,--token", "enroll,--kubernetes-token"})
    void theClient_doesNotShowASecretEither(String command, String bare) {
        for (String secret : SECRETS) {
            for (String option : List.of(bare, bare + "-file")) {
                StringWriter output = new StringWriter();
                PrintWriter writer = new PrintWriter(output, true);
                String credentials = "--credentials=" + files.certs.dir().resolve("alpha/node-1");
                io.rollcall.cli.Main.run(writer, writer, command, credentials, option, secret);
                io.rollcall.cli.Main.run(writer, writer, command, credentials, option + "=" + secret);
                assertThat(output.toString()).contains("'" + option + "'").doesNotContain(MARK);
            }
        }
    }

    @Test
    void theContentOfAdminJson_inPlaceOfItsPath_isNotShown() {
        for (String secret : List.of(MARK, "{\"token\": \"" + MARK.repeat(100) + "\"}")) {
            assertThat(AdminCli.run("status alpha", "--admin", secret).err())
                    .contains("--admin or ROLLCALL_ADMIN")
                    .doesNotContain(MARK);
        }
    }

    @ParameterizedTest
    @MethodSource("settings")
    void aStart_logsNoSecret_evenInAStackTrace(String setting, @TempDir Path data) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                config(setting, Map.of(setting, PEM)),
                "--data-dir=" + data,
                "--port=0",
                "--console-port=0",
                "--log-level=debug"));
        if (using(setting).containsKey("store")) {
            arguments.add("--etcd-endpoints=" + SharedEtcd.get().endpoints());
            arguments.add("--etcd-prefix=/" + data.getFileName() + "/");
        }
        try (ChildProcess gateway = new GatewayJvm().run(arguments)) {
            gateway.awaitText(setting.equals("console-key-file") ? "Gateway ready" : "The gateway cannot start");
            assertThat(String.join("\n", gateway.lines()))
                    .contains(setting + ": the file cannot be read")
                    .doesNotContain(MARK);
        }
    }

    @ParameterizedTest
    @MethodSource("settings")
    void aReload_logsNoSecret(String setting, @TempDir Path dir) throws IOException {
        try (InProcessGateway gateway =
                files.gateway(dir).options(config("", Map.of())).start()) {
            config(setting, Map.of(setting, PEM));
            gateway.sendSighup();
            gateway.awaitLogged(setting + ": the file cannot be read");
            assertThat(gateway.log()).noneMatch(line -> line.contains(MARK));
        }
    }
}
