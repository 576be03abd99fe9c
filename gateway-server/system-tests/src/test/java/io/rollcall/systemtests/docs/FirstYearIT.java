package io.rollcall.systemtests.docs;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.issuer.PemText;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.WallClock;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the guides through the first year of an installation, while the {@link FirstYearNodes} run without a restart
 * or a repair. Only the listening addresses differ from the defaults. Each host has its own loopback address and home
 * directory, and all processes except etcd share one moved wall clock. The clients' checks run in real time.
 */
@Tag("long")
class FirstYearIT extends HostGuideFixture {
    private static final String SECOND = "gateway-2.example.org";
    private static final String RENAMED = "rollcall.example.net";

    /** Less than the 30 days after which a key that has not renewed expires. */
    private static final int MAX_JUMP_DAYS = 25;

    @TempDir
    private Path machines;

    private final List<ChildProcess> gateways = new ArrayList<>();
    private final CertificateAuthority publicCa =
            CertificateAuthority.selfSigned(forTwoYears(CertificateSpec.authority("CN=Public CA")), Clock.systemUTC());
    private final List<String> stepsThatEndedSessions = new ArrayList<>();
    private WallClock clock;
    private FirstYearNodes fleet;
    private EtcdProcess etcd;
    private int day;
    private int host;

    FirstYearIT() {
        super("production.md");
    }

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void noChangeAtTheGateway_strandsANode() throws Throwable {
        clock = new WallClock(root);
        fleet = new FirstYearNodes(machines, root.resolve("hosts"), clock);
        install();
        step("add a console certificate", this::addConsoleCertificate);
        pass(50);
        step("move to etcd", this::moveToTwoGatewaysOnEtcd);
        step("stop the first gateway", this::stopTheFirstGateway);
        pass(100);
        step("rename", this::rename);
        pass(100);
        step("rotate both CAs", this::rotateBothCas);
        pass(75);
        run("backup");
        pass(40);
        step("restore", this::restoreOnANewHost);
        renewAt(Duration.ofDays(day).plusHours(14));
        fleet.assertWorking();
        shell.run("rollcall enroll --timeout 60s --credentials ~/node " + token(""));

        assertThat(day).isEqualTo(365);
        // A node can cache the old host's address for as long as its lease lasts.
        assertThat(stepsThatEndedSessions).isSubsetOf("restore");
    }

    @AfterEach
    void stopAll() {
        Stream.ofNullable(fleet).forEach(FirstYearNodes::close);
        gateways.forEach(ChildProcess::close);
        Stream.ofNullable(etcd).forEach(EtcdProcess::close);
    }

    private void install() throws Exception {
        run("install");
        for (Map.Entry<String, String> variable : clock.environment().entrySet()) {
            shell.run("export " + variable);
        }
        setDns(Map.of(HOST, 1, SECOND, 2));
        logIn(1);
        List<String> commands = script("five-commands").lines().toList();
        shell.run(commands.getFirst());
        set("host", address(1));
        set("port", port);
        set("enroll-port", enrollPort);
        set("console-port", consolePort);
        administerAt(HOST);
        serve();
        shell.run(commands.get(2));
        fleet.start(token("--uses 5"));
    }

    /** console.md, "Give the console its own certificate". */
    private void addConsoleCertificate() throws Exception {
        issue(CertificateSpec.server("CN=console").host(HOST), "console/fullchain.pem", "console/privkey.pem");
        shell.run(":"); // This gives the new files to the gateway's user.
        Files.writeString(configFile("gateway.yaml"), settingsIn("console.md", "console-certificate:"), APPEND);
        Path ca = Files.writeString(
                root.resolve("public-ca.pem"), publicCa.credential().certificatePem());
        await("the public certificate")
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> {
                    try (Socket plain = new Socket(address(1), consolePort);
                            SSLSocket browser = (SSLSocket) ConsoleHttp.trusting(ca)
                                    .getSocketFactory()
                                    .createSocket(plain, HOST, consolePort, true)) {
                        browser.startHandshake();
                    }
                });
    }

    /** backup.md, "Move between SQLite and etcd", and gateway-clusters.md, "Set up the cluster". */
    private void moveToTwoGatewaysOnEtcd() throws Exception {
        issue(CertificateSpec.server("CN=etcd"), "etcd/server.pem", "etcd/server.key");
        issue(
                CertificateSpec.client("CN=rollcall", "spiffe://example.org/gateway"),
                "etcd/gateway.pem",
                "etcd/gateway.key");
        Path ca = Files.writeString(
                configFile("etcd/ca.pem"), publicCa.credential().certificatePem());
        etcd = EtcdProcess.start(
                Files.createDirectory(machines.resolve("etcd")),
                new EtcdProcess.Tls(
                        configFile("etcd/server.pem"),
                        configFile("etcd/server.key"),
                        ca,
                        ca,
                        configFile("etcd/gateway.pem"),
                        configFile("etcd/gateway.key")));

        assertThat(gateway.terminate()).isZero();
        shell.run("rollcall-gateway backup ~/sqlite.zip");
        Files.writeString(configFile("gateway.yaml"), settingsIn("gateway-clusters.md", "advertise-host:"), APPEND);
        set("public-addresses", HOST + ", " + SECOND);
        set("etcd-endpoints", etcd.endpoints());
        set("advertise-host", address(1));
        set("peer-port", 0);
        shell.run("rollcall-gateway restore --keep-join-tokens ~/sqlite.zip");
        serve();
        copyConfigurationTo(2);
        serve();
        fleet.awaitFiles("enrollment.json", json -> assertThat(json).contains(SECOND));
        awaitNoOutdatedNode();
    }

    private void stopTheFirstGateway() throws Exception {
        assertThat(gateways.get(1).terminate()).isZero();
        administerAt(SECOND);
    }

    /** production.md, "Change the gateways' addresses". */
    private void rename() throws Exception {
        setDns(Map.of(SECOND, 2, RENAMED, 2));
        set("public-addresses", SECOND + ", " + RENAMED);
        fleet.awaitFiles("enrollment.json", json -> assertThat(json).contains(RENAMED));
        awaitNoOutdatedNode();
        administerAt(RENAMED);
        set("public-addresses", RENAMED);
        setDns(Map.of(RENAMED, 2));
        fleet.awaitFiles("enrollment.json", json -> assertThat(json).doesNotContain(SECOND));
    }

    /** Both CA rotations. The clock does not move, so no step can happen on its schedule. */
    private void rotateBothCas() throws Exception {
        run("rotate");
        run("add-gateway-ca");
        String newCa = Files.readString(home().resolve("new-ca/ca.pem"));
        run("admin-json");
        fleet.awaitFiles("ca.pem", pem -> assertThat(pem).contains(newCa));
        awaitNoOutdatedNode();
        run("switch-gateway-ca");
        Files.writeString(configFile("ca.pem"), newCa);

        fleet.awaitFiles("ca.pem", pem -> assertThat(pem).isEqualTo(newCa));
        for (String file : List.of("cert.pem", "bundle.pem")) {
            fleet.awaitFiles(
                    file,
                    pem -> assertThat(PemText.certificate(pem)
                                    .getIssuerX500Principal()
                                    .getName())
                            .contains("namespace CA 2"));
        }
    }

    /** backup.md, "Restore". */
    private void restoreOnANewHost() throws Exception {
        gateway.kill();
        copyConfigurationTo(3);
        set("etcd-prefix", "/rollcall-2/");
        shell.run("rollcall-gateway restore " + root + "/var/backups/rollcall/backup-*.zip");
        setDns(Map.of(RENAMED, 3));
        serve();
    }

    private void step(String name, Executable change) throws Throwable {
        System.out.println("Day " + day + ": " + name);
        fleet.assertWorking();
        long before = fleet.registrations();
        change.execute();
        fleet.assertWorking();
        if (fleet.registrations() != before) {
            stepsThatEndedSessions.add(name);
        }
    }

    private void pass(int days) throws IOException {
        for (int end = day + days; day < end; ) {
            day = Math.min(end, day + MAX_JUMP_DAYS);
            renewAt(Duration.ofDays(day));
        }
    }

    /** Sets the clock, and waits until each directory has a certificate from that time. */
    private void renewAt(Duration offset) throws IOException {
        clock.step(offset);
        Instant expiry = Instant.now().plus(offset).plus(Duration.ofHours(23));
        fleet.awaitFiles(
                "cert.pem",
                pem -> assertThat(PemText.certificate(pem).getNotAfter()).isAfter(expiry));
    }

    private void awaitNoOutdatedNode() {
        await().atMost(FirstYearNodes.TIMEOUT)
                .pollInterval(Duration.ofSeconds(10))
                .untilAsserted(() ->
                        assertThat(shell.run("rollcall namespace show alpha")).contains("5 enrolled, 0 outdated"));
    }

    private String token(String options) throws Exception {
        return shell.run("rollcall join-token create alpha " + options)
                .lines()
                .filter(line -> line.startsWith("rollcall1."))
                .findFirst()
                .orElseThrow();
    }

    private void serve() throws Exception {
        gateway = shell.start(script("serve"));
        gateways.add(gateway);
        gateway.awaitLine("Gateway ready:");
    }

    private static String address(int number) {
        return "127.0.0." + (10 + number);
    }

    private Path home() {
        return root.resolve("host-" + host);
    }

    @Override
    Path configFile(String name) {
        return home().resolve(".config/rollcall").resolve(name);
    }

    private void logIn(int number) throws Exception {
        host = number;
        shell.run("export HOME=" + Files.createDirectory(home())
                + "; cd; export CONFIG_DIR=~/.config/rollcall DATA_DIR=~/.local/state/rollcall");
    }

    private void copyConfigurationTo(int number) throws Exception {
        Path previous = home();
        logIn(number);
        shell.run("tar -cf - -C " + previous + " .config | tar -xpf -");
        set("host", address(number));
        set("advertise-host", address(number));
        set("data-dir", home().resolve(".local/state/rollcall"));
    }

    private void setDns(Map<String, Integer> hostsByName) throws IOException {
        Files.write(
                root.resolve("hosts"),
                hostsByName.entrySet().stream()
                        .map(entry -> address(entry.getValue()) + " " + entry.getKey())
                        .toList());
    }

    private void set(String setting, Object value) throws IOException {
        Path file = configFile("gateway.yaml");
        Files.writeString(
                file,
                Files.readString(file).replaceAll("(?m)^" + setting + ":.*\n", "") + setting + ": " + value + "\n");
    }

    private void administerAt(String name) throws IOException {
        Path file = configFile("admin.json");
        Files.writeString(
                file, Files.readString(file).replaceFirst("https://[^\"]+", "https://" + name + ":" + consolePort));
    }

    /** Returns the YAML block of a guide that starts with the given text. */
    private static String settingsIn(String guide, String start) throws IOException {
        Matcher block = Pattern.compile("(?s)```yaml\n( *" + start + ".*?)```")
                .matcher(Files.readString(Checkout.path("docs/guides/" + guide)));
        assertThat(block.find()).isTrue();
        return block.group(1).stripIndent();
    }

    private void issue(CertificateSpec spec, String certificate, String key) throws IOException {
        Credential issued = publicCa.certificate(forTwoYears(spec));
        Files.createDirectories(configFile(key).getParent());
        Files.writeString(configFile(certificate), issued.certificatePem());
        Files.setPosixFilePermissions(
                Files.writeString(configFile(key), issued.keyPem()), PosixFilePermissions.fromString("rw-------"));
    }

    private static CertificateSpec forTwoYears(CertificateSpec spec) {
        return spec.validity(Instant.now().minusSeconds(60), Instant.now().plus(Duration.ofDays(730)));
    }
}
