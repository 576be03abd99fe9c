package io.rollcall.systemtests.distribution;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.api.AdsClient;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the OCI image without a container engine: under chroot, as an arbitrary uid, on a read-only root. */
@Tag("long")
class ImageIT {
    /** A uid that is not the image's default, with the gid that a container engine gives to an unknown uid. */
    private static final String USER = "123456:0";

    @TempDir
    private static Path dir;

    private static OciImage image;
    private static DevCerts certs;

    @BeforeAll
    static void extractImage() throws Exception {
        Tool.requireRoot("running an image under chroot");
        image = OciImage.extract(Distribution.released("rollcall-image-VERSION.tar"), dir.resolve("image"));
        certs = DevCerts.in(dir.resolve("certs"));
        certs.issue(NodeRange.parse("alpha:1-1"));
        Files.writeString(certs.configuration(), """
                data-dir: /var/lib/rollcall
                port: 0
                console-port: 0
                node-timeout: 1d
                """, StandardOpenOption.APPEND);
    }

    @Test
    void theImage_declaresANonRootUserItsPortsAndItsVersion() {
        assertThat(image.parameter("User").asString()).isEqualTo("65532:0");
        assertThat(image.parameter("ExposedPorts").propertyNames()).containsOnly("8090/tcp", "8091/tcp", "8443/tcp");
        assertThat(image.parameter("Labels")
                        .path("org.opencontainers.image.version")
                        .asString())
                .isEqualTo(Distribution.VERSION);
    }

    @Test
    void thirdPartyLibraries_areInALayerBelowOurOwnJars() throws Exception {
        assertThat(image.layers()).hasSize(3);
        assertThat(jarsOfLayer(1)).isNotEmpty().noneMatch(jar -> jar.startsWith("opt/rollcall/lib/rollcall"));
        assertThat(jarsOfLayer(2)).isNotEmpty().allMatch(jar -> jar.startsWith("opt/rollcall/lib/rollcall"));
    }

    @Test
    void theEntryPoint_servesNodesXdsAndTheConsole_andExitsCleanlyOnSigterm() throws Exception {
        List<String> command = new ArrayList<>(image.strings("Entrypoint"));
        command.addAll(image.strings("Cmd"));
        List<String> environment = image.strings("Env");

        try (MountNamespace container = mount(image, "container");
                GatewayProcess gateway = new GatewayProcess(
                        container.start(USER, environment, command), certs, container.path("/var/lib/rollcall"));
                MemberChannel node = NodeCalls.node(gateway, 1)) {
            NodeCalls.register(node, 1, 1);

            try (AdsClient xds = new AdsClient(gateway, certs.namespace("alpha").node(1))) {
                assertThat(xds.subscribe(AdsClient.CLUSTERS).next().getResourcesList())
                        .isNotEmpty();
                // A release has only a part of the Envoy API, and listeners use the most of it.
                assertThat(xds.subscribe(AdsClient.LISTENERS, "alpha").next().getResourcesList())
                        .isNotEmpty();
            }
            ConsoleHttp console = new ConsoleHttp(gateway);
            assertThat(console.signIn("admin", gateway.consolePassword())).isEqualTo(303);
            assertThat(console.page("/")).contains("alpha");
            assertThat(ConsoleHttp.scrape(gateway)).contains("jvm_memory_used_bytes");

            // These commands run as they would with "kubectl exec": without a shell, and found through PATH.
            List<String> client = new ArrayList<>(environment);
            client.add("ROLLCALL_TARGET=" + gateway.target());
            client.add("ROLLCALL_CREDENTIALS=/etc/rollcall/alpha/node-1");
            assertThat(container.run(USER, client, "rollcall", "node", "list")).contains(NodeCalls.address(1));
            container.run(
                    USER,
                    environment,
                    "rollcall-gateway",
                    "backup",
                    "--config=/etc/rollcall/gateway.yaml",
                    "/tmp/backup");
            assertThat(container.path("/tmp/backup")).isNotEmptyFile();

            gateway.shutDown();
            assertThat(gateway.log())
                    .noneMatch(line -> line.matches(".*(NoClassDefFound|UnsatisfiedLink|Read-only|other users).*"));
        }
    }

    /** Calls the image's own build script, because scripts/package would replace the files that other tests use. */
    @Test
    void aBaseImage_providesTheRuntimeAndKeepsItsEnvironment() throws Exception {
        Path base = dir.resolve("base.tar");
        Path built = dir.resolve("on-base.tar");
        image.saveLowestLayer(base, Map.of("Env", List.of("JAVA_HOME=/usr/local", "PATH=/bin"), "Cmd", List.of("sh")));

        ShellCommand.lines(
                Distribution.MODULE,
                "MAVEN_OPTS=-XX:TieredStopAtLevel=1 image/build \"$@\"",
                Distribution.tree(),
                built,
                "tar://" + base,
                "-Djib.baseImageCache=" + dir.resolve("cache"));

        OciImage onBase = OciImage.extract(built, dir.resolve("on-base"));
        assertThat(onBase.layers())
                .as("the base image's layer and our two, without a second runtime")
                .hasSize(3);
        assertThat(onBase.strings("Env")).contains("JAVA_HOME=/usr/local");
        assertThat(onBase.strings("Cmd")).isEqualTo(image.strings("Cmd"));
        try (MountNamespace container = mount(onBase, "on-base-container")) {
            assertThat(container.run(USER, onBase.strings("Env"), "rollcall-gateway", "version"))
                    .contains(Distribution.VERSION);
        }
    }

    /** Unpacks the layers, adds the configuration, and makes everything read-only except the two documented paths. */
    private static MountNamespace mount(OciImage image, String name) throws IOException {
        String layers = image.layers().stream().map(layer -> "'" + layer + "'").collect(joining(" "));
        return new MountNamespace(dir.resolve(name), """
                for layer in %s; do tar -xzf "$layer" -C root; done
                cp -R '%s'/* root/etc/rollcall
                chown -R %s root/etc/rollcall/*
                echo '127.0.0.1 localhost' >root/etc/hosts
                mkdir root/proc root/dev
                mount --bind root root
                mount --bind root/tmp root/tmp
                mount --bind root/var/lib/rollcall root/var/lib/rollcall
                mount -o remount,bind,ro "$PWD/root"
                """.formatted(layers, certs.dir(), USER));
    }

    private static List<String> jarsOfLayer(int index) throws Exception {
        return ShellCommand.lines(dir, "tar -tzf \"$1\"", image.layers().get(index)).stream()
                .filter(file -> file.endsWith(".jar"))
                .toList();
    }
}
