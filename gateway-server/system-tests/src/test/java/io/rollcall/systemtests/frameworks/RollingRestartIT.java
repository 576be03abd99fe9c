package io.rollcall.systemtests.frameworks;

import static io.rollcall.systemtests.harness.ExternalMaven.find;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ExternalMaven;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Restarts and upgrades data grids of two members, with the configuration files and the steps in
 * docs/integrations/jvm.md. Maven may download the frameworks here.
 */
@Tag("long")
class RollingRestartIT {
    private static final int ENTRIES = 10_000;
    private static final Pattern HAZELCAST_XML = Pattern.compile("(?s)```xml hazelcast\\.xml\n(.*?)```");
    private static final Pattern INFINISPAN_XML = Pattern.compile("(?s)```xml\n(<infinispan .*?)```");
    private static final Pattern WAIT = Pattern.compile("(?m)^rollcall status cache (--wait \\S+) --nodes \\d+");

    /** Executes the commands "fill" and "count" from its input, once the given statements have defined the map. */
    private static final String PROGRAM = """
            public class Grid {
                public static void main(String[] args) {
                    Thread.setDefaultUncaughtExceptionHandler(io.rollcall.client.GatewayClient::exitWithFailure);
                    java.util.Map<Integer, String> map;
                    %s
                    System.out.println("serving");
                    for (var commands = new java.util.Scanner(System.in); commands.hasNext(); ) {
                        var keys = java.util.stream.IntStream.range(0, %d);
                        if (commands.next().equals("fill")) {
                            keys.forEach(key -> map.put(key, "value " + key));
                            System.out.println("filled");
                        } else {
                            long found = keys.filter(key -> ("value " + key).equals(map.get(key))).count();
                            System.out.println("entries: " + found);
                        }
                    }
                }
            }
            """;

    private static final String HAZELCAST_MAP = """
            map = com.hazelcast.core.Hazelcast.newHazelcastInstance().getMap("entries");
            """;
    private static final String INFINISPAN_MAP = """
            org.infinispan.manager.DefaultCacheManager manager;
            try {
                manager = new org.infinispan.manager.DefaultCacheManager("cache-rollcall.xml");
            } catch (java.io.IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
            Runtime.getRuntime().addShutdownHook(new Thread(manager::stop));
            map = manager.getCache("entries");
            """;

    private static String guide;
    private static ExternalMaven maven;

    @TempDir
    private Path dir;

    private final List<ChildProcess> processes = new ArrayList<>();
    private InProcessGateway gateway;

    @BeforeAll
    static void prepare(@TempDir Path shared) throws Exception {
        guide = Files.readString(Checkout.path("docs/integrations/jvm.md"));
        maven = new ExternalMaven(shared);
    }

    @BeforeEach
    void startGateway() throws IOException {
        gateway = InProcessGateway.start(
                dir.resolve("gateway"),
                "--bootstrap-policy=when-empty",
                "--heartbeat-interval=5s",
                "--node-timeout=30s");
    }

    @AfterEach
    void stop() {
        processes.forEach(ChildProcess::close);
        gateway.close();
    }

    @Test
    void hazelcast_keepsItsEntries() throws Exception {
        assertKeepsEntries(hazelcast("5.7.0"), _ -> {});
    }

    @ParameterizedTest
    @ValueSource(strings = {"15.2.6.Final", "16.0.15"})
    void infinispan_keepsItsEntries(String version) throws Exception {
        String xml = find(INFINISPAN_XML, guide)
                .group(1)
                .replace("</cache-container>", "<distributed-cache name=\"entries\"/></cache-container>");
        String classPath =
                build("org.infinispan", "infinispan-core", version, INFINISPAN_MAP, "cache-rollcall.xml", xml);

        assertKeepsEntries(classPath, member -> member.awaitLine("serving"));
    }

    @Test
    void h2_aHazelcastMemberWithAnotherMinorVersion_isRefused_andDegradesTheCluster() throws Exception {
        start(hazelcast("5.6.0"), 1).awaitLine("serving");

        ChildProcess upgraded = start(hazelcast("5.7.0"), 2);

        assertThat(upgraded.exitCode()).isEqualTo(1);
        ChildProcess status = status("--check");
        assertThat(status.exitCode()).as("%s", status.lines()).isEqualTo(6);
        assertThat(String.join("\n", status.lines())).contains("degraded", "com.hazelcast.core.HazelcastException");
    }

    /** @param awaitOwnReadiness the guide's additional wait after each start, if the framework needs one */
    private void assertKeepsEntries(String classPath, Consumer<ChildProcess> awaitOwnReadiness) throws Exception {
        List<ChildProcess> members = new ArrayList<>(List.of(start(classPath, 1), start(classPath, 2)));
        members.forEach(member -> member.awaitLine("serving"));
        members.get(0).type("fill");
        members.get(0).awaitLine("filled");

        for (int id = 1; id <= 2; id++) {
            members.get(id - 1).terminate();
            members.set(id - 1, start(classPath, id));
            ChildProcess status = status(find(WAIT, guide).group(1) + " --nodes 2");
            assertThat(status.exitCode()).as("%s", status.lines()).isZero();
            awaitOwnReadiness.accept(members.get(id - 1));
        }

        members.get(1).type("count");
        assertThat(members.get(1).awaitLine("entries: ")).isEqualTo("entries: " + ENTRIES);
    }

    private String hazelcast(String version) throws Exception {
        String xml = find(HAZELCAST_XML, guide).group(1);
        return build("com.hazelcast", "hazelcast", version, HAZELCAST_MAP, "hazelcast.xml", xml);
    }

    /** Compiles the program, and returns a class path with the given framework and this build's adapters. */
    private String build(String group, String artifact, String version, String map, String file, String xml)
            throws Exception {
        Path project = Files.createDirectory(dir.resolve(version));
        Files.writeString(project.resolve(file), xml);
        String framework = maven.build(project, """
                <dependencies><dependency>
                  <groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>
                </dependency></dependencies>
                """.formatted(group, artifact, version));
        String adapters = Stream.of(System.getProperty("java.class.path").split(":"))
                .filter(entry -> !entry.contains("/org/jgroups/") && !entry.contains("/com/hazelcast/"))
                .collect(Collectors.joining(":"));
        String classPath = project + ":" + framework + ":" + adapters;
        Programs.compile(Files.writeString(project.resolve("Grid.java"), PROGRAM.formatted(map, ENTRIES)), classPath);
        return classPath;
    }

    private ChildProcess start(String classPath, int id) {
        String credentials =
                gateway.certs().namespace("alpha").nodeDirectory(id).toString();
        int port = TestPorts.reserve();
        ChildProcess member = ChildProcess.java(
                List.of(),
                List.of(
                        "-Drollcall.credentials=" + credentials,
                        "-Drollcall.targets=" + gateway.target(),
                        "-Dhazelcast.local.localAddress=127.0.0.1",
                        "-Dhazelcast.socket.bind.any=false",
                        "-Dhz.network.port.port=" + port,
                        // Migrate for several seconds, as with more data. Otherwise, a new member would often have
                        // all entries before the next one stops, even without the guide's shutdown policy.
                        "-Dhazelcast.partition.count=11",
                        "-Dhazelcast.partition.migration.interval=1",
                        "-Djgroups.bind.address=127.0.0.1",
                        "-Djgroups.bind.port=" + port),
                classPath,
                "Grid",
                List.of(),
                Map.of("ROLLCALL_CREDENTIALS", credentials, "ROLLCALL_TARGETS", gateway.target()));
        processes.add(member);
        return member;
    }

    private ChildProcess status(String options) {
        ChildProcess command = gateway.commandLine(
                gateway.certs().namespace("alpha").operatorDirectory(), ("status " + options).split(" "));
        processes.add(command);
        return command;
    }
}
