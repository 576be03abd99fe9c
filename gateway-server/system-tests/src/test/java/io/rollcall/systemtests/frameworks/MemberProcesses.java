package io.rollcall.systemtests.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.ClusterStart;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.systemtests.frameworks.MemberProgram.Server;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.RunningGateway;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Starts the nodes of one namespace, as {@link MemberProgram}s or in the test's JVM, and stops them at the end. */
final class MemberProcesses implements AutoCloseable {
    /** The clients count this in real time, so no test can pass by waiting for it. */
    static final Duration NODE_TIMEOUT = Duration.ofSeconds(200);

    static final String[] OPTIONS = {"--bootstrap-policy=when-empty", "--node-timeout=" + NODE_TIMEOUT.toSeconds() + "s"
    };

    private final String target;
    private final DevNamespace namespace;
    private final List<Runnable> closers = new ArrayList<>();

    MemberProcesses(RunningGateway gateway, DevNamespace namespace) {
        this.target = gateway.target();
        this.namespace = namespace;
    }

    /** Starts a member at 127.0.0.2, and waits until it is ready in the first epoch. */
    ChildProcess member(int id, int port, Server server) throws IOException {
        ChildProcess member = start(id, "127.0.0.2", port, server);
        member.awaitLine("ready in epoch 1");
        return member;
    }

    ChildProcess start(int id, String host, int port, Server server) throws IOException {
        return start(List.of(), "--enable-native-access=ALL-UNNAMED", id, host, port, server);
    }

    /** @param nativeAccess the JVM's option for native access, which {@link ChildProcess#java} would always enable */
    ChildProcess start(List<String> wrapper, String nativeAccess, int id, String host, int port, Server server)
            throws IOException {
        List<String> command = new ArrayList<>(wrapper);
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                nativeAccess,
                "-cp",
                System.getProperty("java.class.path"),
                MemberProgram.class.getName()));
        command.addAll(List.of(target, namespace.nodeDirectory(id).toString(), host, "" + port, server.name()));
        ChildProcess process = ChildProcess.command(command, Map.of());
        closers.add(process::close);
        return process;
    }

    /** Joins in the test's JVM, at 127.0.0.3. */
    ClusterMember join(int id, int port) {
        GatewayClient client = GatewayClient.builder()
                .target(target)
                .credentials(NodeCredentials.fromDirectory(namespace.nodeDirectory(id)))
                .build();
        closers.add(client::close);
        return client.join(NodeDescription.of("127.0.0.3", port));
    }

    static void execute(ChildProcess member, String command) throws IOException {
        member.type(command);
        member.awaitLine("done: " + command);
    }

    static void assertWaitsFor(ClusterMember waiting, String text) {
        await().untilAsserted(() ->
                assertThatThrownBy(() -> waiting.awaitStart(Duration.ZERO)).hasMessageContaining(text));
    }

    static void assertCreatesTheNextCluster(ClusterMember waiting) throws Exception {
        assertThat(waiting.awaitStart(JvmSetup.TIMEOUT)).isEqualTo(new ClusterStart(2, true, false, List.of()));
    }

    @Override
    public void close() {
        closers.reversed().forEach(Runnable::run);
    }
}
