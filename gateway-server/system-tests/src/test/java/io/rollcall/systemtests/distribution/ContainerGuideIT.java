package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.GuideText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the released image under podman, with the commands of the production guide. */
@Tag("long")
class ContainerGuideIT {
    private PodmanHost host;

    @BeforeEach
    void createHost(@TempDir Path dir) throws IOException {
        Path image = Distribution.released("rollcall-image-VERSION.tar");
        Files.createSymbolicLink(dir.resolve(image.getFileName()), image);
        host = new PodmanHost(dir);
    }

    @AfterEach
    void close() {
        if (host != null) {
            host.close();
        }
    }

    @Test
    void theGuidesContainer_enrollsTwoTenants_andItsVolumesOutliveIt() throws Exception {
        List<String> tenants = List.of("alpha", "beta");
        startGateway();
        for (String tenant : tenants) {
            host.run("""
                    podman exec gateway rollcall namespace create %1$s
                    rollcall enroll "$(podman exec gateway rollcall join-token create %1$s)" --credentials %1$s
                    """.formatted(tenant));
        }
        assertThat(host.run("podman exec gateway cat /proc/1/status")).anyMatch(line -> line.startsWith("Uid:\t65532"));
        assertThat(host.run("podman logs gateway"))
                .noneMatch(line -> line.matches(".*(ERROR|Read-only|other users).*"));
        assertThat(host.run("podman stop --time 120 gateway; podman inspect --format '{{.State.ExitCode}}' gateway"))
                .endsWith("0");

        host.run("podman rm gateway");
        startGateway();
        for (String tenant : tenants) {
            host.run("rollcall doctor --credentials " + tenant);
        }

        host.run("podman stop --time 120 gateway");
        assertThat(startWithoutTheDataVolume("rw")).contains("expects a store (/etc/rollcall/expect-store)");
    }

    @Test
    void aReadOnlyConfiguration_cannotRecordTheFirstStart_soItPermitsNone() throws Exception {
        host.run(guideCommands().substring(0, guideCommands().indexOf("podman run --detach")));

        assertThat(startWithoutTheDataVolume("ro")).contains("only if it is writable", "registry.db.create");
    }

    /** Returns the output of a gateway that is expected to exit. */
    private String startWithoutTheDataVolume(String configMode) throws Exception {
        return String.join("\n", host.run("""
                ! podman run --rm --timeout 120 --network none --volume rollcall-config:/etc/rollcall:%s \\
                  localhost/rollcall:%s 2>&1
                """.formatted(configMode, Distribution.VERSION)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"docker-archive", "oci-archive"})
    void theArchive_isValidInBothFormats(String format) throws Exception {
        String image = "rollcall-image-" + Distribution.VERSION + ".tar";

        assertThat(host.run(
                        Tool.SKOPEO.path() + " copy -q " + format + ":" + image + " dir:copy; cat copy/manifest.json"))
                .anyMatch(line -> line.contains("\"layers\""));
    }

    /** Docker Compose talks to Podman's implementation of Docker's API. */
    @Test
    void theComposeFile_startsAGateway_whoseDataOutlivesItsContainers() throws Exception {
        String docker = """
                export DOCKER_HOST=unix:///run/podman.sock
                docker() { if [[ $1 == compose ]]; then '%s' "${@:2}" </dev/null; else podman "$@"; fi; }
                """.formatted(Tool.COMPOSE.path());
        String guide =
                GuideText.block("production.md", "With Docker Compose", 0).replace("VERSION", Distribution.VERSION);
        host.run("""
                cp '%s/share/compose.yaml' .
                setsid podman system service --time 0 unix:///run/podman.sock >service.log 2>&1 &
                until [[ -S /run/podman.sock ]]; do sleep 0.1; done
                """.formatted(Distribution.tree()));

        host.run(docker + guide + """
                docker compose exec gateway rollcall namespace create alpha --join-token | rollcall enroll - --credentials node
                docker compose down
                """);

        host.run(docker + guide + "rollcall doctor --credentials node");
    }

    /** The chart's maintenance mode runs this command, and the operator then executes the restore beside it. */
    @Test
    void anIdleContainer_executesCommands() throws Exception {
        assertThat(host.run("""
                podman load --input rollcall-image-%1$s.tar >/dev/null
                podman run --detach --name idle --network none --entrypoint sleep localhost/rollcall:%1$s infinity
                podman exec idle rollcall-gateway version
                """.formatted(Distribution.VERSION))).anyMatch(line -> line.contains(Distribution.VERSION));
    }

    private static String guideCommands() {
        String commands = GuideText.section("production.md", "In a container").split("```.*\n")[1];
        return commands.replace("VERSION", Distribution.VERSION);
    }

    private void startGateway() throws Exception {
        host.run(guideCommands());
        await().pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(host.run("podman logs gateway"))
                        .anyMatch(line -> line.startsWith("Gateway ready:")));
    }
}
