package io.rollcall.systemtests.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GuideText;
import io.rollcall.systemtests.harness.HaProxy;
import io.rollcall.systemtests.harness.TestNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the steps for a site that may only connect to port 443, on three simulated hosts. The site can neither resolve
 * the gateway's name nor reach its address.
 *
 * <pre>
 *   site ──► Squid ──► port 443: HAProxy ──► gateway
 * </pre>
 */
@Tag("long")
class SinglePortIT {
    private static final String GUIDE =
            GuideText.section(GuideText.PROXIES, "A site that may only connect to port 443");
    private static final List<String> COMMANDS = GuideText.blocks(GUIDE);
    private static final List<String> TENANTS = List.of("alpha", "beta");

    // Each program joins, and counts the nodes when its watch reports node 1, which registers last.
    private static final String JAVA_NODE = """
            import io.rollcall.client.*;

            class Site {
                public static void main(String[] args) throws Exception {
                    var client = GatewayClient.builder().enroll(args[0], java.nio.file.Path.of("java")).build();
                    var member = client.join(NodeDescription.of(args[1], 5001));
                    member.start(start -> System.out.println(start.bootstrap() ? "bootstrapped" : "joined"));
                    while (member.view().flatMap(view -> view.find(1)).isEmpty()) {
                        Thread.sleep(100);
                    }
                    System.out.println("nodes: " + client.nodes().nodes().size());
                    member.awaitEnd();
                }
            }
            """;
    private static final String PYTHON_NODE = """
            import rollcall, sys
            rollcall.enroll(sys.argv[1], "python")
            client = rollcall.GatewayClient(credentials="python")
            member = client.join(sys.argv[2], 5002)
            with member.start() as start:
                print("bootstrapped" if start.is_bootstrap else "joined")
            member.wait_for_view(lambda view: 1 in view.nodes)
            print("nodes:", len(client.nodes()))
            member.wait_for_end()
            """;

    @TempDir
    private Path dir;

    private final List<ChildProcess> processes = new ArrayList<>();
    private TestNetwork network;
    private TestNetwork.Host server;
    private TestNetwork.Host proxy;
    private TestNetwork.Host site;
    private ChildProcess squid;

    private record Member(ChildProcess process, Path certificate, String firstCertificate) {}

    @BeforeEach
    void createHosts() throws Exception {
        network = new TestNetwork();
        server = network.add();
        proxy = network.add();
        site = network.add();
        site.cutOffFrom(server.address(), true);
    }

    @AfterEach
    void stop() throws Exception {
        if (squid != null) {
            squid.terminateIfAlive(); // A killed Squid would leave its shared memory behind.
        }
        processes.forEach(ChildProcess::close);
        if (network != null) {
            network.close();
        }
    }

    @Test
    void bothClients_enrollRenewAndJoin_andTheCommandLineAdministers() throws Exception {
        startSquid();
        startGateway();
        List<Member> members = new ArrayList<>();
        for (String tenant : TENANTS) {
            Files.copy(
                    dir.resolve("gateway/admin.json"),
                    Files.createDirectory(dir.resolve(tenant)).resolve("admin.json"));
            // As a control, Squid refuses the console's own port.
            assertThat(output(atSite(tenant, "rollcall namespace list --admin admin.json"), 3))
                    .contains(":8443", "403");

            String token =
                    find("(rollcall1\\.\\S+)", run(tenant, COMMANDS.get(1).replace("alpha", tenant)));
            assertThat(run(tenant, COMMANDS.get(2).replace("JOIN-TOKEN", token)))
                    .contains("enrolled node/1", "the key is still enrolled");
            boolean isJavaFirst = members.isEmpty();
            members.add(join(tenant, token, isJavaFirst ? "java" : "python", "bootstrapped"));
            members.add(join(tenant, token, isJavaFirst ? "python" : "java", "joined"));
        }

        // The default credentials last a day, but a new CA makes running clients renew them.
        for (String tenant : TENANTS) {
            run(tenant, "rollcall namespace rotate-ca " + tenant + " --yes --admin admin.json");
        }
        for (Member member : members) {
            await("the renewal of " + member.certificate())
                    .until(() -> !Files.readString(member.certificate()).equals(member.firstCertificate()));
        }

        for (String tenant : TENANTS) {
            assertThat(run(tenant, "rollcall status " + tenant + " --admin admin.json"))
                    .contains("healthy");
            atSite(tenant, "exec rollcall register --address :5003 --credentials node")
                    .awaitText("node 1 registered");
        }
        members.forEach(member -> member.process().awaitLine("nodes: 3"));
        assertThat(output(start(server, "rollcall-gateway audit export data"), 0))
                .contains(proxy.address())
                .doesNotContainPattern("\"from\":\"127\\.");
    }

    private void startSquid() throws IOException {
        // Squid refuses to run as root, so another user reads these files.
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path hosts = Files.writeString(dir.resolve("hosts"), server.address() + " gateway.example.org\n");
        Path file = Files.writeString(dir.resolve("squid.conf"), """
                http_port %s:3128
                acl SSL_ports port 443
                http_access allow CONNECT SSL_ports
                http_access deny all
                hosts_file %s
                dns_nameservers 127.0.0.1
                visible_hostname proxy.example.org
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
                """.formatted(proxy.address(), hosts));
        squid = start(proxy, "exec '%s' -N -d 1 -n rollcall$$ -f '%s'".formatted(Tool.SQUID.path(), file));
        squid.awaitText("Accepting HTTP Socket connections");
    }

    private void startGateway() throws Exception {
        processes.add(HaProxy.start(server.exec(), Files.writeString(dir.resolve("haproxy.cfg"), block("haproxy"))));
        output(start(server, "rollcall-gateway init --dns-name gateway.example.org --dir gateway --data-dir data"), 0);
        Path file = dir.resolve("gateway/gateway.yaml");
        Files.writeString(file, Files.readString(file).replaceFirst("(?m)^public-addresses:.*", block("yaml")));
        start(server, "exec rollcall-gateway serve --config " + file).awaitText("Gateway ready");
    }

    private Member join(String tenant, String token, String client, String outcome) throws IOException {
        String program = client.equals("java")
                ? "java -XX:TieredStopAtLevel=1 -cp '%s' %s"
                        .formatted(
                                Checkout.classPath("gateway-client/cli", "rollcall-cli"),
                                Files.writeString(dir.resolve("Site.java"), JAVA_NODE))
                : "/usr/bin/python3 -Bu " + Files.writeString(dir.resolve("node.py"), PYTHON_NODE);
        ChildProcess process = atSite(tenant, String.join(" ", "exec", program, token, site.address()));
        process.awaitLine(outcome);
        Path certificate = dir.resolve(tenant).resolve(client).resolve("cert.pem");
        return new Member(process, certificate, Files.readString(certificate));
    }

    /** Runs {@code rollcall} without the JVM's proxy settings, so that it depends on the variable alone. */
    private String run(String tenant, String script) throws Exception {
        return output(atSite(tenant, "unset JDK_JAVA_OPTIONS\n" + script), 0);
    }

    private ChildProcess atSite(String tenant, String script) throws IOException {
        String variables = COMMANDS.getFirst().replace("proxy.example.org", proxy.address());
        return start(site, variables + "cd " + tenant + "\n" + script);
    }

    private ChildProcess start(TestNetwork.Host host, String script) throws IOException {
        String path = Checkout.path("scripts") + ":" + System.getProperty("java.home") + "/bin:/usr/bin:/bin";
        List<String> command = new ArrayList<>(host.exec());
        command.addAll(List.of("env", "-i", "HOME=" + dir, "PATH=" + path, "ROLLCALL_SKIP_BUILD=true"));
        command.add("PYTHONPATH=" + Checkout.path("gateway-client/python/src"));
        command.addAll(List.of("sh", "-ec", "cd\n" + script));
        ChildProcess process = ChildProcess.command(command, Map.of());
        processes.add(process);
        return process;
    }

    private static String output(ChildProcess process, int exitCode) throws InterruptedException {
        assertThat(process.exitCode()).as("%s", process.lines()).isEqualTo(exitCode);
        return String.join("\n", process.lines());
    }

    private static String block(String language) {
        return find("(?s)```" + language + "\n(.*?)```", GUIDE);
    }

    private static String find(String pattern, String text) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        assertThat(matcher.find()).as("%s in %s", pattern, text).isTrue();
        return matcher.group(1);
    }
}
