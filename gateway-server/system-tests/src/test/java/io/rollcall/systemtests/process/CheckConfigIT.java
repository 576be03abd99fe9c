package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.rollcall.issuer.CertificateSpec;
import io.rollcall.server.app.command.Main;
import io.rollcall.server.base.config.ConfigException;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.TenantFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that {@code check-config} and a real start agree on the same configurations. */
class CheckConfigIT {
    private static final String ETCD = "--store=etcd --etcd-endpoints=127.0.0.1:1 ";

    @TempDir
    private Path dir;

    private TenantFiles files;
    private GatewayBuilder gateway;

    /** The effect that a fault has on a start. */
    private enum Effect {
        INVALID_SETTINGS(2),
        NO_START(1),
        ALPHA_NOT_SERVED(1),
        WARNING(0);

        final int exitCode;

        Effect(int exitCode) {
            this.exitCode = exitCode;
        }
    }

    private interface Fault {
        void apply(CheckConfigIT test) throws IOException;
    }

    private record Result(int exitCode, String output) {
        /** Returns the reported error or warning that contains the text. */
        String item(String text) {
            List<String> items =
                    output.lines().filter(line -> line.contains(text)).toList();
            assertThat(items).as(output).hasSize(1);
            return items.getFirst().replaceFirst("^ +- ", "");
        }
    }

    @BeforeEach
    void createFiles() throws IOException {
        files = new TenantFiles(dir);
        gateway = files.gateway(dir);
        Files.writeString(files.certs.dir().resolve("junk"), "junk\n");
    }

    /** Adds options, in which "@" stands for the directory of the certificates. */
    private static Fault options(String options) {
        return test -> test.gateway.options(
                options.replace("@", test.files.certs.dir() + "/").split(" "));
    }

    private static Fault file(String name, String content) {
        return test -> Files.writeString(test.files.certs.dir().resolve(name), content);
    }

    private static Fault yaml(String before, String after) {
        return test -> Files.writeString(
                test.files.yaml, Files.readString(test.files.yaml).replace(before, after));
    }

    private static Fault withPeers(String options) {
        return test -> {
            test.gateway.onEtcd();
            options(options).apply(test);
        };
    }

    private static Arguments row(Effect effect, String text, Fault fault) {
        return arguments(effect, text, fault);
    }

    static Stream<Arguments> faults() {
        return Stream.of(
                row(Effect.INVALID_SETTINGS, "audiences", yaml("audience:", "audiences:")),
                row(Effect.INVALID_SETTINGS, "also the value of port", options("--port=9 --console-port=9")),
                row(
                        Effect.INVALID_SETTINGS,
                        "is reserved",
                        options("--console-admin-password-file=@../data/console-admin-password")),
                row(Effect.NO_START, "is a file", options("--data-dir=@junk")),
                row(Effect.NO_START, "does not belong", options("--tls-key-file=@alpha/node-1/key.pem")),
                row(Effect.NO_START, "alpha/ca.pem", yaml("dev: true", "dev: false")),
                row(Effect.NO_START, "a usable token", options("--metrics-token-file=@junk")),
                row(
                        Effect.NO_START,
                        "peer-certificate, peer-key-file, peer-ca: missing (store is etcd",
                        options(ETCD + "--peer-certificate= --peer-key-file= --peer-ca=")),
                row(Effect.NO_START, "etcd-ca", options(ETCD + "--etcd-ca=@junk")),
                row(Effect.ALPHA_NOT_SERVED, "not a JWK set", file("alpha/jwks.json", "[]")));
    }

    static Stream<Arguments> moreFaults() {
        String oidc = "--oidc-issuer=https://localhost:1 ";
        return Stream.of(
                row(Effect.NO_START, "server certificate", file("gateway/cert.pem", "")),
                row(Effect.NO_START, "tls-key-file", options("--tls-key-file=@missing")),
                row(Effect.NO_START, "12 to 200", options("--console-admin-password-file=@junk")),
                row(Effect.NO_START, "cannot be read", options("--console-admin-password-file=@missing")),
                row(Effect.NO_START, "one line", test -> {
                    file("lines", "the first line\nand another").apply(test);
                    options("--console-admin-password-file=@lines").apply(test);
                }),
                row(Effect.NO_START, "oidc-ca", options(oidc + "--oidc-ca=@junk")),
                row(Effect.NO_START, "oidc-client-secret-file", options(oidc + "--oidc-client-secret-file=@missing")),
                row(
                        Effect.NO_START,
                        "etcd-key-file",
                        options(ETCD + "--etcd-ca=@gateway/ca.pem --etcd-certificate=@gateway/cert.pem"
                                + " --etcd-key-file=@alpha/node-1/key.pem")),
                row(Effect.NO_START, "user:password", test -> {
                    test.gateway.onEtcd();
                    options("--etcd-login-file=@junk").apply(test);
                }),
                row(Effect.NO_START, "peer-ca", withPeers("--peer-ca=@junk")),
                row(Effect.NO_START, "peer-crl", withPeers("--peer-crl=@junk")),
                row(Effect.NO_START, "does not belong", withPeers("--peer-key-file=@gateway/key.pem")),
                row(Effect.NO_START, "spiffe://other.example", withPeers("--trust-domain=other.example")),
                row(Effect.NO_START, "has only 4 characters", test -> {
                    Files.createDirectory(test.dir.resolve("data"));
                    Files.writeString(test.dir.resolve("data/metrics-token"), "junk");
                }),
                row(Effect.ALPHA_NOT_SERVED, "trust bundle of alpha", file("alpha/ca.pem", "junk")),
                row(Effect.ALPHA_NOT_SERVED, "revocation list of alpha", file("alpha/crl.pem", "junk")),
                row(
                        Effect.ALPHA_NOT_SERVED,
                        "jwks-ca of alpha",
                        yaml("jwks: alpha/jwks.json", "jwks: https://localhost:1\n    jwks-ca: junk")),
                row(
                        Effect.WARNING,
                        "no usable key",
                        file("alpha/jwks.json", TenantFiles.keySet(TenantFiles.UNSUPPORTED_KEYS))),
                row(Effect.WARNING, "tls-certificate expires on", test -> test.renewCertificate(Duration.ofHours(1))),
                row(Effect.NO_START, "expired on", test -> test.renewCertificate(Duration.ofHours(-1))),
                row(Effect.WARNING, "peer-ca;", withPeers("--peer-crl=@alpha/crl.pem")),
                row(
                        Effect.WARNING,
                        "not part of the chain",
                        test -> Files.writeString(
                                test.files.certificate,
                                test.files.original(test.files.certificate) + test.files.original(test.files.bundle))),
                row(Effect.WARNING, "data is accessible", test -> {
                    Path data = Files.createDirectory(test.dir.resolve("data"));
                    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxrwxrwx"));
                }));
    }

    private void renewCertificate(Duration remaining) throws IOException {
        Instant now = Instant.now();
        files.renew(files.certs
                .serverIssuer()
                .certificate(CertificateSpec.server("CN=localhost")
                        .host("localhost")
                        .validity(now.minus(Duration.ofDays(30)), now.plus(remaining))));
    }

    private Result check() {
        List<String> arguments = new ArrayList<>(List.of("check-config"));
        arguments.addAll(gateway.arguments());
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int exitCode = Main.run(writer, writer, arguments.toArray(String[]::new));
        return new Result(exitCode, output.toString());
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("faults")
    @Tag("e2e")
    void aFault_isReportedAsAStartReportsIt(Effect effect, String text, Fault fault) throws IOException {
        fault.apply(this);
        Result result = check();
        assertThat(result.exitCode()).as(result.output()).isEqualTo(effect.exitCode);
        String message = result.item(text);
        if (effect == Effect.INVALID_SETTINGS || effect == Effect.NO_START) {
            Throwable failure = catchThrowable(() -> gateway.start().close());
            assertThat(failure).hasMessageContaining(message);
            assertThat(failure instanceof ConfigException).isEqualTo(effect == Effect.INVALID_SETTINGS);
            return;
        }
        try (InProcessGateway started = gateway.start()) {
            started.awaitLogged(message);
            boolean isServed = started.log().stream().anyMatch(line -> line.contains("alpha: loaded"));
            assertThat(isServed).isEqualTo(effect == Effect.WARNING);
            if (gateway.arguments().contains("--store=etcd")) {
                assertThat(result.output()).contains("Namespaces: none");
            } else {
                assertThat(result.output()).contains(isServed ? "alpha: OK" : "alpha: FAILED", "beta: OK");
            }
        }
    }

    @Tag("e2e")
    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("moreFaults")
    void anotherFault_isReportedAsAStartReportsIt(Effect effect, String text, Fault fault) throws IOException {
        aFault_isReportedAsAStartReportsIt(effect, text, fault);
    }

    @Test
    void allProblems_areReportedTogether() throws IOException {
        Files.delete(files.bundle);
        Files.delete(files.jwks);
        options("--metrics-token-file=@d").apply(this);
        assertThat(check().output())
                .contains(
                        "/certs/alpha/ca.pem ", "/certs/alpha/jwks.json ", "alpha: FAILED", "beta: OK", "has 3 errors");

        options(ETCD + "--tls-certificate=@1 --tls-key-file=@2 --etcd-ca=@3 --etcd-certificate=@4 --etcd-key-file=@5"
                        + " --etcd-login-file=@6 --peer-port=0 --peer-certificate=@7 --peer-key-file=@8 --peer-ca=@9"
                        + " --oidc-issuer=https://localhost:1 --oidc-ca=@a --oidc-client-secret-file=@b"
                        + " --console-admin-password-file=@c --metrics-token-file=@d")
                .apply(this);
        Result result = check();
        assertThat(result.exitCode()).isEqualTo(1);
        "13479a"
                .chars()
                .mapToObj(Character::toString)
                .forEach(name -> assertThat(result.output()).containsPattern("/certs/" + name + "[ )]"));
        Stream.of(
                        "tls-key",
                        "etcd-key",
                        "etcd-login",
                        "peer-key",
                        "oidc-client-secret",
                        "console-admin-password",
                        "metrics-token")
                .forEach(name -> assertThat(result.output()).contains(name + "-file: the file cannot be read"));
        assertThat(result.output()).contains("The configuration has 13 errors");
    }

    @Test
    void everySecretFile_causesAWarning_ifAllUsersCanReadIt() throws IOException {
        List<String> settings = List.of(
                "tls-key-file",
                "peer-key-file",
                "etcd-key-file",
                "etcd-login-file",
                "oidc-client-secret-file",
                "console-admin-password-file",
                "metrics-token-file");
        options("--etcd-certificate=@junk").apply(this);
        for (String setting : settings) {
            Path file = Files.createFile(dir.resolve(setting));
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r--r--"));
            gateway.options("--" + setting + "=" + file);
        }
        String output = check().output();
        settings.forEach(setting -> assertThat(output).contains(setting + " is accessible to other users"));
    }

    @Test
    void theCheck_needsNoPort_opensNoConnection_andCreatesNoDataDirectory() throws IOException {
        try (ServerSocketChannel server = ServerSocketChannel.open()) {
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .configureBlocking(false);
            int port = server.socket().getLocalPort();
            String address = "127.0.0.1:" + port;
            yaml("jwks: alpha/jwks.json", "jwks: https://" + address).apply(this);
            assertThat(check().output()).containsSubsequence("alpha: OK", "Not checked:", "JWKS URL of alpha");
            options("--store=etcd --peer-port=0 --etcd-endpoints=" + address + " --oidc-issuer=https://" + address
                            + " --port=" + port)
                    .apply(this);
            Result result = check();
            assertThat(result.exitCode()).as(result.output()).isZero();
            assertThat(result.output())
                    .contains("xDS: available", "The configuration is valid")
                    .containsSubsequence("Not checked:", "ports", "etcd", "OIDC provider");
            assertThat(server.accept()).isNull();
            assertThat(dir.resolve("data")).doesNotExist();
        }
    }

    @Test
    void besideARunningGateway_theCheckSucceeds_andDoesNotChangeTheLockFile() throws IOException {
        try (InProcessGateway running = gateway.start()) {
            Path lock = running.dataDir().resolve("gateway.lock");
            Files.setPosixFilePermissions(lock, PosixFilePermissions.fromString("rw-rw----"));
            Object changedAt = Files.getAttribute(lock, "unix:ctime");
            assertThat(check().exitCode()).isZero();
            assertThat(Files.getAttribute(lock, "unix:ctime")).isEqualTo(changedAt);
        }
    }
}
