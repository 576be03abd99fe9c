package io.rollcall.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.internal.connection.Target;
import io.rollcall.client.internal.connection.TargetOrder;
import io.rollcall.client.internal.credentials.CredentialFile;
import io.rollcall.client.internal.credentials.SpiffeId;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.PythonClient;
import io.rollcall.systemtests.harness.RunningGateway;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Suspends one of two gateways, each of which serves Java and Python members of a managed namespace. All timeouts have
 * their defaults.
 */
@Tag("long")
@Tag("alone")
class FrozenGatewayIT {
    private static final Map<String, Path> INTERPRETERS = new TreeMap<>();

    @TempDir
    private static Path python;

    @TempDir
    private Path dir;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    /** Whether each member's view contains a given node. */
    private final Map<String, IntPredicate> members = new TreeMap<>();

    private List<String> targets;
    private String token;

    @BeforeAll
    static void installPythonClient() throws Exception {
        INTERPRETERS.put("Python", PythonClient.install(python));
        Path newest = Tool.UNPACKED.resolve("python-newest/bin/python");
        if (Files.exists(newest)) {
            INTERPRETERS.put("Python with the newest grpcio", newest);
        }
    }

    @AfterEach
    void stop() {
        assertAll(opened.stream().map(resource -> resource::close));
    }

    private <R extends AutoCloseable> R open(R resource) {
        opened.push(resource);
        return resource;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void everyView_isCurrentWithin15Seconds(boolean isOwnerFrozen) throws Exception {
        GatewayProcess a = open(builder("a").startProcess());
        AdminCli admin = AdminCli.at(a);
        admin.ok("namespace create shop");
        token = admin.ok("join-token create shop --uses 100").out().strip();
        GatewayProcess b = open(builder("b").certs(a.certs()).startProcess());
        targets = List.of(a.target(), b.target());
        startMembers(a, " at a");
        startMembers(b, " at b");
        awaitViews(join(client(enroll(), targets)));
        Path credentials = enroll();
        GatewayProcess frozen = (standby(a, b) == b) == isOwnerFrozen ? a : b;
        GatewayClient latecomer = client(credentials, List.of((frozen == a ? b : a).target()));

        frozen.process().pause();
        open(frozen.process()::resume);
        Map<String, Duration> times = awaitViews(join(latecomer));

        System.out.printf("FrozenGatewayIT: froze %s, owner %s: %s%n", frozen == a ? "a" : "b", isOwnerFrozen, times);
        assertThat(times).allSatisfy((name, time) -> assertThat(time).as(name).isLessThan(Duration.ofSeconds(15)));
    }

    /** Finds the standby, which is the gateway that forwards heartbeats. Rebalancing may have changed the owner. */
    private static GatewayProcess standby(GatewayProcess a, GatewayProcess b) throws Exception {
        String series = Metrics.forwarded("heartbeat");
        double atA = Metrics.value(a, series);
        double atB = Metrics.value(b, series);
        await().pollInterval(Duration.ofSeconds(1))
                .until(() -> Metrics.value(a, series) > atA || Metrics.value(b, series) > atB);
        return Metrics.value(a, series) > atA ? a : b;
    }

    private GatewayBuilder builder(String name) {
        return GatewayBuilder.in(dir.resolve(name)).onEtcd().enrollment().options(AdminCli.TOKEN_OPTION);
    }

    private void startMembers(RunningGateway preferred, String suffix) throws IOException {
        ClusterMember member = join(client(enrollPreferring(preferred), targets));
        members.put(
                "Java" + suffix,
                id -> member.view().flatMap(view -> view.find(id)).isPresent());
        Path script = Checkout.path("gateway-server/system-tests/src/test/resources/view_observer.py");
        Path sources = Checkout.path("gateway-client/python/src");
        for (var interpreter : INTERPRETERS.entrySet()) {
            List<String> command =
                    new ArrayList<>(List.of(interpreter.getValue().toString(), "-B", script.toString()));
            command.add(enrollPreferring(preferred).toString());
            command.addAll(targets);
            ChildProcess node = open(ChildProcess.command(command, Map.of("PYTHONPATH", sources.toString())));
            members.put(interpreter.getKey() + suffix, id -> node.lines().contains("sees " + id));
        }
    }

    private Path enroll() throws IOException {
        Path credentials = Files.createTempDirectory(dir, "node");
        GatewayClient.builder().enroll(token, credentials).build().close();
        return credentials;
    }

    /** Enrolls nodes until one prefers the given gateway. A client orders the gateways by its node's identity. */
    private Path enrollPreferring(RunningGateway gateway) throws IOException {
        List<Target> parsed = targets.stream().map(Target::parse).toList();
        while (true) {
            Path file = enroll().resolve("cert.pem");
            SpiffeId identity = SpiffeId.of(CredentialFile.certificates(file).getFirst(), file);
            if (TargetOrder.order(parsed, identity.uri()).getFirst().equals(Target.parse(gateway.target()))) {
                return file.getParent();
            }
        }
    }

    private GatewayClient client(Path credentials, List<String> addresses) {
        return open(GatewayClient.builder()
                .targets(addresses)
                .credentials(NodeCredentials.fromDirectory(credentials))
                .build());
    }

    private static ClusterMember join(GatewayClient client) {
        return client.join(NodeDescription.of("10.0.0.2", 5000));
    }

    /** Returns how long each member took to see a node that has just begun to join. */
    private Map<String, Duration> awaitViews(ClusterMember joining) {
        long start = System.nanoTime();
        Map<String, Duration> times = new TreeMap<>();
        await().untilAsserted(() -> {
            members.forEach((name, sees) -> {
                if (sees.test(joining.nodeId())) {
                    times.putIfAbsent(name, Duration.ofMillis((System.nanoTime() - start) / 1_000_000));
                }
            });
            assertThat(times).containsOnlyKeys(members.keySet());
        });
        return times;
    }
}
