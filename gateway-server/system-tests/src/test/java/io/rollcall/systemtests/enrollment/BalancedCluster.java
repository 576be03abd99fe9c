package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.net.HostPort;
import io.rollcall.server.admin.FakeOidcProvider;
import io.rollcall.server.admin.GatewayFixture;
import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ClusterConfig;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GuideText;
import io.rollcall.systemtests.harness.HaProxy;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Two gateways behind a real HAProxy that runs the documented blocks, with a console certificate, OIDC and PROXY
 * headers. Only the addresses, ports and paths differ from those blocks, and all timeouts have their defaults.
 */
final class BalancedCluster implements AutoCloseable {
    /** The source address of HAProxy's connections. The clients connect from 127.0.0.1. */
    static final String BALANCER = "127.0.0.2";

    private static final int NODES = 8090;
    private static final int ENROLLMENT = 8091;
    private static final int CONSOLE = 8443;
    private static final int SHARED = 443;

    /** The ports of the load balancer that the clients use. */
    enum Ports {
        SEPARATE,
        ONLY_443
    }

    interface Starter {
        RunningGateway start(GatewayBuilder builder) throws IOException;
    }

    private final Closer resources = Closer.create();
    private final Path dir;
    private final Ports ports;
    private final DevCerts certs;
    private final Map<Integer, Integer> balancerPorts = reservePorts();
    private final List<Map<Integer, Integer>> gatewayPorts = List.of(reservePorts(), reservePorts());
    private final FakeOidcProvider provider;

    /** The first gateway, which initially owns all namespaces. */
    RunningGateway first;

    EnrollingGateway second;
    Relay firstToEtcd;
    Relay secondToEtcd;
    Relay firstToSecond;
    private ChildProcess haproxy;

    BalancedCluster(Path dir, Ports ports) throws IOException {
        this.dir = dir;
        this.ports = ports;
        this.certs = DevCerts.in(dir.resolve("certs"));
        this.provider = new FakeOidcProvider();
        resources.register(provider::close);
        provider.groups = List.of("platform");
    }

    private static Map<Integer, Integer> reservePorts() {
        Map<Integer, Integer> reserved = new HashMap<>();
        List.of(NODES, ENROLLMENT, CONSOLE, SHARED).forEach(port -> reserved.put(port, TestPorts.reserve()));
        return reserved;
    }

    /** @param number 1 or 2 */
    static Path dataDir(Path dir, int number) {
        return dir.resolve("gateway-" + number).resolve("data");
    }

    void start(Starter firstStarter) throws IOException {
        certs.issue(NodeRange.parse("unused:1-1"));
        CertificateAuthority publicCa =
                CertificateAuthority.selfSigned(CertificateSpec.authority("CN=Public CA"), Clock.systemUTC());
        Credential console = publicCa.certificate(CertificateSpec.server("CN=console"));
        Files.writeString(dir.resolve("console.pem"), console.certificatePem() + console.keyPem());
        Files.writeString(dir.resolve("public-ca.pem"), publicCa.credential().certificatePem());

        int etcd = SharedEtcd.get().addresses().getFirst().port();
        int peerPort = TestPorts.reserve();
        firstToEtcd = relay(etcd);
        secondToEtcd = relay(etcd);
        firstToSecond = relay(peerPort);
        first = firstStarter.start(gateway(1, firstToEtcd));
        resources.register(first::close);
        second = EnrollingGateway.start(gateway(2, secondToEtcd)
                .options(
                        "--peer-port=" + peerPort,
                        "--advertise-ports=peer="
                                + HostPort.parse(firstToSecond.target(), 1).port()));
        resources.register(second::close);
        resources.register(first::close); // An unfit gateway cannot accept the other's namespaces at its shutdown.
        resources.register(() -> List.of(firstToEtcd, secondToEtcd).forEach(relay -> relay.alternate(etcd)));

        haproxy = HaProxy.start(Files.writeString(dir.resolve("haproxy.cfg"), configuration()));
        resources.register(haproxy::close);
        // HAProxy assumes that a server is up until its first check.
        for (String server :
                List.of("nodes/gateway-1", "nodes/gateway-2", "enrollment/gateway-1", "enrollment/gateway-2")) {
            haproxy.awaitText("Health check for server " + server + " succeeded");
            await(server + " to be up").until(() -> !isDown(server));
        }
    }

    private Relay relay(int port) throws IOException {
        Relay relay = new Relay(port);
        resources.register(relay::close);
        return relay;
    }

    private GatewayBuilder gateway(int number, Relay etcd) throws IOException {
        Map<Integer, Integer> own = gatewayPorts.get(number - 1);
        GatewayBuilder builder = GatewayBuilder.in(dataDir(dir, number).getParent())
                .certs(certs)
                .onEtcd()
                .enrollment()
                .port(own.get(NODES))
                .options(
                        "--config=" + ClusterConfig.withoutNamespaces(certs.configuration()),
                        "--enroll-port=" + own.get(ENROLLMENT),
                        "--console-port=" + own.get(CONSOLE),
                        "--etcd-endpoints=" + etcd.target(),
                        "--public-addresses=localhost:" + publicPort(NODES),
                        "--enroll-addresses=localhost:" + publicPort(ENROLLMENT),
                        "--console-url=" + consoleUrl(),
                        "--console-certificate=" + dir.resolve("console.pem"),
                        "--console-key-file=" + dir.resolve("console.pem"),
                        AdminCli.TOKEN_OPTION);
        Pattern.compile("(?m)^(proxy-protocol-\\w+): ([^#\n]*)")
                .matcher(GuideText.section(GuideText.PROXIES, "Preserve client addresses")
                        .replace("10.0.0.2", BALANCER))
                .results()
                .forEach(setting -> builder.options(
                        "--" + setting.group(1), setting.group(2).strip()));
        GatewayFixture.oidcOptions(dir, provider, "platform=administrator")
                .forEach((name, value) -> builder.options("--" + name, value));
        return builder;
    }

    private String configuration() {
        String text = String.join("\n", HaProxy.blocks("Configure HAProxy"));
        if (ports == Ports.ONLY_443) {
            text += HaProxy.blocks("Serve the gateway on port 443")
                    .getFirst()
                    .replaceFirst("(?s).*(frontend rollcall\n.*?\n)\n.*", "$1");
        }
        text = Pattern.compile("bind :(\\d+)")
                .matcher(text)
                .replaceAll(bind -> "bind 127.0.0.1:" + balancerPorts.get(Integer.valueOf(bind.group(1))));
        text = Pattern.compile("gateway-(\\d)\\.example:(\\d+)").matcher(text).replaceAll(server -> {
            Map<Integer, Integer> own = gatewayPorts.get(Integer.parseInt(server.group(1)) - 1);
            return "127.0.0.1:%d port %d".formatted(own.get(Integer.valueOf(server.group(2))), own.get(CONSOLE));
        });
        return text.replaceAll("gateway-\\d\\.example", "localhost")
                .replace("gateway/ca.pem", certs.dir().resolve("gateway/ca.pem").toString())
                .replace("defaults\n", "defaults\n    option log-health-checks\n    source " + BALANCER + "\n");
    }

    private int publicPort(int port) {
        return balancerPorts.get(ports == Ports.ONLY_443 ? SHARED : port);
    }

    private String consoleUrl() {
        return "https://localhost:" + publicPort(CONSOLE);
    }

    /** The URL has an IP address, because the CLI cannot list its CA in the test's JVM. */
    AdminCli adminCli() throws IOException {
        return AdminCli.create(
                dir,
                "https://127.0.0.1:" + publicPort(CONSOLE),
                certs.dir().resolve("gateway/ca.pem"),
                AdminCli.TOKEN.secret());
    }

    /** Returns whether HAProxy currently avoids a server, such as {@code nodes/gateway-1}. */
    boolean isDown(String server) {
        return haproxy.lines().stream()
                .filter(line -> line.contains("Server " + server + " is "))
                .reduce((_, later) -> later)
                .filter(line -> line.contains(" is DOWN"))
                .isPresent();
    }

    boolean isFirstBehind() throws Exception {
        return get(first.consoleUrl() + "/readyz?allow-stale", new HashMap<>()).statusCode() == 503;
    }

    void awaitDown(String server) {
        await(server + " to be down").until(() -> isDown(server));
    }

    /** Signs in through the OIDC provider, and starts over after a failure, as a user would. */
    void signIn() {
        await("a sign-in")
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> {
                    Map<String, String> cookies = new HashMap<>();
                    String authorization = redirect(get(consoleUrl() + "/signin/oidc?next=/account", cookies));
                    get(redirect(get(authorization, new HashMap<>())), cookies);
                    assertThat(get(consoleUrl() + "/account", cookies).body()).contains("anna");
                });
    }

    private static String redirect(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isIn(302, 303);
        return response.headers().firstValue("Location").orElseThrow();
    }

    /** Trusts only the console certificate's CA, and opens a new connection, which may lead to the other gateway. */
    private HttpResponse<String> get(String url, Map<String, String> cookies) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url)).timeout(Duration.ofSeconds(30));
        if (!cookies.isEmpty()) {
            request.header("Cookie", String.join("; ", cookies.values()));
        }
        HttpResponse<String> response = HttpClient.newBuilder()
                .sslContext(ConsoleHttp.trusting(dir.resolve("public-ca.pem")))
                .build()
                .send(request.build(), BodyHandlers.ofString());
        for (String header : response.headers().allValues("Set-Cookie")) {
            cookies.put(header.substring(0, header.indexOf('=')), header.substring(0, header.indexOf(';')));
        }
        return response;
    }

    @Override
    public void close() throws IOException {
        resources.close();
    }
}
