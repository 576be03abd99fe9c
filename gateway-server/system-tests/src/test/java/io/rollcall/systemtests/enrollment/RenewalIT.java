package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayClientBuilder;
import io.rollcall.client.GatewayException;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.internal.enrollment.Enrollment;
import io.rollcall.client.internal.enrollment.EnrollmentState;
import io.rollcall.issuer.PemText;
import io.rollcall.net.HostPort;
import io.rollcall.server.admin.namespace.NamespaceFacade;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.PythonClient;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.systemtests.harness.RunningGateway;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs nodes with 30 s credentials in real time, against two gateways on etcd. Node 1 uses the Java client, node 2 only
 * reads the files that {@code rollcall enroll --keep} renews, and node 3 uses the Python client. Node 1 reports a new
 * term every second, and each node's watch must deliver every term. Node 4 (Java) and node 5 (Python) stay
 * offline until the end.
 */
@Tag("long")
class RenewalIT {
    private static final List<String> RUNNING = List.of("java", "keep", "python");

    /** Prints the same lines as a {@link RecordingNode} records. */
    private static final String PYTHON_NODE = """
            import logging, sys
            from rollcall import GatewayClient, SessionListener, enroll

            class Listener(SessionListener):
                def registered(self, registration):
                    print("event registered", flush=True)

                def outage(self, cause):
                    print("outage", cause, flush=True)

            def report_resync(record):
                if "new snapshot" in record.getMessage():
                    print("event snapshot", flush=True)
                return True

            logging.getLogger("rollcall").setLevel(logging.INFO)
            logging.getLogger("rollcall").addFilter(report_resync)
            with GatewayClient(credentials=enroll(sys.argv[1], sys.argv[2])) as client:
                client.register("10.0.0.3", 5000, listener=Listener())
                term = 0
                watch = client.watch()
                watch.wait_for_view(bool)
                print("event snapshot", flush=True)
                for view in watch:
                    # After a reconnection, one view can cover several terms.
                    for term in range(term + 1, view.term + 1):
                        print("event term", term, flush=True)
            """;

    private static final String PYTHON_ENROLLMENT = "import sys, rollcall; rollcall.enroll(*sys.argv[1:])";

    @TempDir
    private Path dir;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    /** The expiry times of the certificates that each directory has contained. */
    private final Map<String, Set<Instant>> certificates = new HashMap<>();

    private final List<Relay> nodePorts = new ArrayList<>();
    private final List<Relay> enrollPorts = new ArrayList<>();
    private final List<String> expectedEvents = new ArrayList<>(List.of("registered", "snapshot"));
    private GatewayProcess owner;
    private EnrollingGateway standby;
    private String namespace;
    private long term;

    @AfterEach
    void stop() {
        assertAll(opened.stream().map(resource -> resource::close));
    }

    private <R extends AutoCloseable> R open(R resource) {
        opened.push(resource);
        return resource;
    }

    @Test
    @Timeout(600)
    void sessionsAndWatches_surviveTenRenewals_aCaRotation_andAFailover() throws Exception {
        Path interpreter = PythonClient.install(dir);
        startGateways();
        EnrollmentState offline = enrollment("offline").enroll(token(4));
        String offlineToken = token(5);
        assertThat(startPython(interpreter, PYTHON_ENROLLMENT, offlineToken, "offline-python")
                        .exitCode())
                .isZero();
        RecordingNode java = open(new RecordingNode(GatewayClient.builder().enroll(token(1), dir.resolve("java"))));
        ChildProcess keep = open(ChildProcess.java(
                List.of(),
                Checkout.classPath("gateway-client/cli", "rollcall-cli"),
                "io.rollcall.cli.Main",
                List.of("enroll", "--keep", "--credentials", dir.resolve("keep").toString()),
                Map.of("ROLLCALL_JOIN_TOKEN", token(2))));
        await().until(() -> enrollment("keep").state().isPresent());
        RecordingNode reader = open(new RecordingNode(clientThatNeverRenews("keep")));
        ChildProcess python = startPython(interpreter, PYTHON_NODE, token(3), "python");
        python.awaitLine("event snapshot");
        await().until(() -> java.events.contains("snapshot") && reader.events.contains("snapshot"));
        String firstCa = issuerOf("java");

        runUntilRenewed(java, 1);
        new NamespaceFacade(standby.admin()).rotateCa(EnrollingGateway.ADMIN, namespace, false);
        runUntilRenewed(java, 7);
        assertThat(java.outages).isEmpty();
        assertThat(reader.outages).isEmpty();
        assertThat(python.lines()).as("no outage and no warning").allMatch(line -> line.startsWith("event "));
        await().untilAsserted(() -> assertThat(
                        nodePorts.get(0).connections() + nodePorts.get(1).connections())
                .as("one connection for each node")
                .isEqualTo(RUNNING.size()));
        assertThat(standby.gateway().ownedSlots()).isZero();
        owner.process().kill();
        runUntilRenewed(java, 10);

        await().untilAsserted(() -> {
            assertThat(java.events).isEqualTo(expectedEvents);
            assertThat(reader.events).isEqualTo(expectedEvents);
            assertThat(python.lines().stream()
                            .filter(line -> line.startsWith("event "))
                            .map(line -> line.substring(6)))
                    .isEqualTo(expectedEvents);
        });
        assertThat(java.client.nodes().nodes()).hasSize(RUNNING.size());
        for (String name : RUNNING) {
            assertThat(issuerOf(name)).isNotEqualTo(firstCa);
        }
        assertThat(Files.readString(dir.resolve("java/bundle.pem"))).containsOnlyOnce("BEGIN CERTIFICATE");

        assertThat(offline.expiresAt()).isBefore(Instant.now().minusSeconds(60));
        GatewayClient returned = open(GatewayClient.builder()
                .credentials(NodeCredentials.fromDirectory(dir.resolve("offline")))
                .build());
        assertThat(returned.register(NodeDescription.of("10.0.0.4", 5000))
                        .registration()
                        .members())
                .hasSize(RUNNING.size());
        assertThat(enrollment("offline-python").state().orElseThrow().expiresAt())
                .isBefore(Instant.now().minusSeconds(60));
        startPython(interpreter, PYTHON_NODE, offlineToken, "offline-python").awaitLine("event snapshot");

        keep.terminate();
        assertThat(keep.lines().getFirst()).contains(" enrolled node/2 ");
        assertThat(keep.lines())
                .filteredOn(line -> line.contains(" renewed node/2 "))
                .hasSizeGreaterThanOrEqualTo(10);
    }

    /** The gateways are behind relays, because each must know both addresses before either has started. */
    private void startGateways() throws Exception {
        for (int i = 0; i < 2; i++) {
            nodePorts.add(open(new Relay(1)));
            enrollPorts.add(open(new Relay(1)));
        }
        String[] options = {
            "--peer-port=0",
            "--cluster-lease-ttl=60s", // The owner keeps all slots for six times as long.
            "--heartbeat-interval=5s",
            "--public-addresses=" + nodePorts.get(0).target() + ","
                    + nodePorts.get(1).target(),
            "--enroll-addresses=" + enrollPorts.get(0).target() + ","
                    + enrollPorts.get(1).target()
        };
        owner = open(GatewayBuilder.in(dir.resolve("a"))
                .onEtcd()
                .enrollment()
                .options(options)
                .startProcess());
        standby = open(EnrollingGateway.start(GatewayBuilder.in(dir.resolve("b"))
                .onEtcd()
                .certs(owner.certs())
                .options(options)));
        List<RunningGateway> gateways = List.of(owner, standby.gateway());
        for (int i = 0; i < 2; i++) {
            nodePorts.get(i).redirect(gateways.get(i).port());
            enrollPorts
                    .get(i)
                    .redirect(HostPort.parse(gateways.get(i).enrollAddress(), 1).port());
        }
        namespace = standby.newNamespace(
                NamespaceSettings.NONE.with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofSeconds(30)));
    }

    private ChildProcess startPython(Path interpreter, String program, String token, String name) throws Exception {
        return open(ChildProcess.command(
                List.of(
                        interpreter.toString(),
                        "-c",
                        program,
                        token,
                        dir.resolve(name).toString()),
                Map.of()));
    }

    private String token(int nodeId) throws Exception {
        return standby.token(namespace, "node/" + nodeId).format();
    }

    private Enrollment enrollment(String name) {
        return Enrollment.in(dir.resolve(name), Duration.ofSeconds(30));
    }

    /** Links to the four files from another directory, which the client does not recognize as enrolled. */
    private GatewayClientBuilder clientThatNeverRenews(String name) throws Exception {
        Path links = Files.createDirectory(dir.resolve("links"));
        for (String file : List.of("cert.pem", "key.pem", "token.jwt", "ca.pem")) {
            Files.createSymbolicLink(links.resolve(file), dir.resolve(name).resolve(file));
        }
        return GatewayClient.builder()
                .targets(enrollment(name).state().orElseThrow().targets())
                .credentials(NodeCredentials.fromDirectory(links));
    }

    private String issuerOf(String name) throws Exception {
        return PemText.certificate(Files.readString(dir.resolve(name).resolve("cert.pem")))
                .getIssuerX500Principal()
                .getName();
    }

    private void runUntilRenewed(RecordingNode leader, int renewals) {
        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> {
                    term++;
                    await().ignoreException(GatewayException.class)
                            .until(() -> leader.session
                                    .reportLeader(1, OptionalLong.of(term))
                                    .accepted());
                    expectedEvents.add("term " + term);
                    for (String name : RUNNING) {
                        certificates
                                .computeIfAbsent(name, _ -> new HashSet<>())
                                .add(enrollment(name).state().orElseThrow().expiresAt());
                    }
                    return certificates.values().stream().allMatch(seen -> seen.size() > renewals);
                });
    }
}
