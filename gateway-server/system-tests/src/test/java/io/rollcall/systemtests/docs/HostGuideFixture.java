package io.rollcall.systemtests.docs;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayClientBuilder;
import io.rollcall.client.GatewayException;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.systemtests.distribution.Distribution;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GuideText;
import io.rollcall.systemtests.harness.MemberNode;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the guides for a host with the archive. Each {@code sh} block of a guide has a name, by which a test runs it.
 * The blocks run as written, except that directories move below a temporary one, and the gateway listens on free
 * loopback ports and requests frequent heartbeats.
 */
abstract class HostGuideFixture {
    static final String HOST = "gateway.example.org";
    static final String LOCAL_SETTINGS = "host: 127.0.0.1\nheartbeat-interval: 500ms\nsuspect-after: 1m";
    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```sh *(\\S*)\n(.*?)^ *```");
    private static final List<String> DIRECTORIES = List.of("/opt/rollcall", "/var/backups/rollcall");

    @TempDir
    Path root;

    final List<MemberNode> nodes = new ArrayList<>();
    OperatorShell shell;
    ChildProcess gateway;
    int port;
    int enrollPort;
    int consolePort;

    private final Set<String> executed = new HashSet<>();
    private final Map<String, String> ownBlocks;
    private final Map<String, String> sharedBlocks = Stream.of(
                    blocksOf("production.md"), blocksOf("enrollment.md"), blocksOf("backup.md"))
            .flatMap(blocks -> blocks.entrySet().stream())
            .collect(toMap(Map.Entry::getKey, Map.Entry::getValue));

    /** @param guide the guide to follow. A block that it lacks comes from {@link #sharedBlocks}. */
    HostGuideFixture(String guide) {
        ownBlocks = blocksOf(guide);
    }

    /** Follows only one section of a guide. */
    HostGuideFixture(String guide, String heading) {
        ownBlocks = parseBlocks(GuideText.section(guide, heading));
    }

    private static Map<String, String> blocksOf(String guide) {
        return parseBlocks(GuideText.page(guide));
    }

    private static Map<String, String> parseBlocks(String text) {
        return BLOCK.matcher(text).results().collect(toMap(block -> block.group(1), block -> block.group(2)));
    }

    @BeforeEach
    void prepareHost() throws IOException {
        shell = new OperatorShell(root, HOST);
        port = TestPorts.reserve();
        enrollPort = TestPorts.reserve();
        consolePort = TestPorts.reserve();
        for (String directory : DIRECTORIES) {
            Path created = Files.createDirectories(Path.of(root + directory));
            Files.setPosixFilePermissions(created, PosixFilePermissions.fromString("rwxr-x---"));
        }
        Files.copy(
                Distribution.archive(),
                shell.home().resolve(Distribution.archive().getFileName()));
    }

    @AfterEach
    void stop() {
        nodes.forEach(MemberNode::close);
        if (gateway != null) {
            gateway.close();
        }
    }

    List<String> skippedBlocks() {
        return ownBlocks.keySet().stream()
                .filter(name -> !executed.contains(name))
                .toList();
    }

    List<String> skippedBlocks(String guide) {
        return blocksOf(guide).keySet().stream()
                .filter(name -> !executed.contains(name))
                .toList();
    }

    void start() throws Exception {
        start(script("serve"));
    }

    /**
     * Starts the gateway, and waits until every node has sent a heartbeat. The gateway must not log a warning.
     */
    void start(String command) throws Exception {
        gateway = shell.start(command);
        gateway.awaitLine("Gateway ready:");
        assertThat(gateway.lines()).noneMatch(line -> line.contains(" WARN ") || line.contains(" ERROR "));
        nodes.forEach(node -> node.awaitHeartbeat(node.client()));
    }

    /** Adapts the files that {@code init} has written. */
    void useFreePorts() throws IOException {
        Path yaml = configFile("gateway.yaml");
        Files.writeString(
                yaml,
                Files.readString(yaml)
                        .replace("host: 0.0.0.0", LOCAL_SETTINGS)
                        .replace("port: 8090\n", "port: " + port + "\n")
                        .replace("port: 8091\n", "port: " + enrollPort + "\n")
                        .replace("port: 8443\n", "port: " + consolePort + "\n"));
        Path admin = configFile("admin.json");
        Files.writeString(admin, Files.readString(admin).replace(":8443", ":" + consolePort));
    }

    Path configFile(String name) {
        return shell.home().resolve(".config/rollcall").resolve(name);
    }

    void restart() throws Exception {
        assertThat(gateway.terminate()).isZero();
        start();
    }

    String run(String block) throws Exception {
        return shell.run(script(block));
    }

    String script(String block) {
        executed.add(block);
        String script = ownBlocks
                .getOrDefault(block, sharedBlocks.get(block))
                // The shell has no terminal on which a reader would confirm these commands.
                .replaceAll("rollcall (node (evict|revoke|remove)|namespace delete) .*", "$0 --yes")
                .replace("VERSION", Distribution.VERSION)
                .replace("BACKUP.zip", "backup-*.zip")
                .replace("host: 0.0.0.0", LOCAL_SETTINGS)
                .replaceAll("\\b8090\\b", Integer.toString(port))
                .replaceAll("\\b8443\\b", Integer.toString(consolePort));
        for (String directory : DIRECTORIES) {
            script = script.replace(directory, root + directory);
        }
        return script;
    }

    MemberNode register(Path credentials) {
        return new MemberNode(clientBuilder(), credentials, NodeDescription.of("10.0.0.1", 5000));
    }

    private GatewayClientBuilder clientBuilder() {
        return GatewayClient.builder().target("127.0.0.1:" + port).serverName(HOST);
    }

    private void listNodes(Path credentials) {
        try (GatewayClient client = clientBuilder()
                .credentials(NodeCredentials.fromDirectory(credentials))
                .build()) {
            client.nodes();
        }
    }

    void awaitAccepted(Path credentials) {
        await().ignoreExceptionsInstanceOf(GatewayException.class).untilAsserted(() -> listNodes(credentials));
    }

    void awaitRefused(Path credentials, String reason) {
        await().untilAsserted(
                        () -> assertThatThrownBy(() -> listNodes(credentials)).hasMessageContaining(reason));
    }
}
