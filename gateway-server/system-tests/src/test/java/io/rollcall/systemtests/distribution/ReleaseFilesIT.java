package io.rollcall.systemtests.distribution;

import static io.rollcall.systemtests.distribution.Distribution.VERSION;
import static io.rollcall.systemtests.distribution.Distribution.released;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.systemtests.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Checks the archives, the SBOM and the checksums that {@code scripts/package} has built. */
@Tag("long")
class ReleaseFilesIT {
    private static final String ENVOY = "io.envoyproxy.controlplane";

    @TempDir
    private static Path dir;

    private static Path full;
    private static Path cli;

    @BeforeAll
    static void unpackArchives() throws Exception {
        for (String archive : List.of("rollcall-VERSION.tar.gz", "rollcall-cli-VERSION.tar.gz")) {
            ShellCommand.lines(dir, "tar -xzf \"$1\"", released(archive));
        }
        full = dir.resolve("rollcall-" + VERSION);
        cli = dir.resolve("rollcall-cli-" + VERSION);
    }

    private static JsonNode components() throws IOException {
        return new ObjectMapper()
                .readTree(released("rollcall-VERSION.cdx.json").toFile())
                .get("components");
    }

    @Test
    void theChecksums_coverEveryFile() throws Exception {
        Path dist = released("SHA256SUMS").getParent();

        assertThat(ShellCommand.lines(dist, "LC_ALL=C sha256sum -c SHA256SUMS"))
                .containsExactlyInAnyOrderElementsOf(
                        ShellCommand.lines(dist, "find * -type f ! -name SHA256SUMS | sed 's/$/: OK/'"));
    }

    @ParameterizedTest
    @CsvSource({
        "rollcall-VERSION.tar.gz, rollcall-VERSION",
        "rollcall-cli-VERSION.tar.gz, rollcall-cli-VERSION",
        "rollcall-chart-VERSION.tgz, rollcall"
    })
    void anArchive_hasOneTopDirectory_belongsToRoot_andOnlyItsProgramsAreExecutable(String archive, String top)
            throws Exception {
        List<String> entries = ShellCommand.lines(dir, "tar --numeric-owner -tvzf \"$1\"", released(archive));

        assertThat(entries).isNotEmpty().allSatisfy(entry -> {
            String name = entry.substring(entry.lastIndexOf(' ') + 1);
            boolean isProgram = name.contains("/bin/")
                    || name.endsWith("/lib/create-class-archive")
                    || name.matches(".*/share/recipes/(etcd|galera|mongodb)");
            String mode = name.endsWith("/") ? "drwxr-xr-x" : isProgram ? "-rwxr-xr-x" : "-rw-r--r--";
            assertThat(name).startsWith(top.replace("VERSION", VERSION) + "/");
            assertThat(entry).startsWith(mode + " 0/0 ");
        });
    }

    @Test
    void theChartArchive_holdsTheChart() throws Exception {
        ShellCommand.lines(
                dir,
                "tar -xzf \"$1\" && diff -r rollcall \"$2\"",
                released("rollcall-chart-VERSION.tgz"),
                Distribution.MODULE.resolve("helm/rollcall"));
    }

    @Test
    void theCliArchive_holdsOnlyTheClient() throws Exception {
        assertThat(ClassPathIT.jarsIn(cli.resolve("lib")))
                .containsExactlyInAnyOrderElementsOf(ClassPathIT.classPath(cli.resolve("lib/rollcall.jar")));
        assertThat(ShellCommand.lines(cli, "find * -type f ! -name '*.jar'"))
                .contains("LICENSE", "THIRD-PARTY.txt", "licenses/MIT.txt")
                .contains("share/man/man1/rollcall-node-list.1", "share/bash-completion/completions/rollcall")
                .noneMatch(name -> name.contains("gateway"));
    }

    @Test
    void thePythonClient_isReleasedAsAWheelAndAnSdist_withTheLicenseAndTheMessageClasses() throws Exception {
        String name = "rollcall_client-" + VERSION.replace("-SNAPSHOT", ".dev0");

        assertThat(ShellCommand.lines(dir, "tar -tzf \"$1\"", released("python/" + name + ".tar.gz")))
                .contains(name + "/LICENSE", name + "/PKG-INFO", name + "/src/rollcall/v1/gateway_pb2.py");
        try (ZipFile wheel =
                new ZipFile(released("python/" + name + "-py3-none-any.whl").toFile())) {
            assertThat(wheel.stream().map(ZipEntry::getName))
                    .contains(name + ".dist-info/METADATA", "rollcall/v1/gateway_pb2.py")
                    .anyMatch(entry -> entry.endsWith("/LICENSE"));
        }
    }

    @Test
    void theSbom_listsExactlyTheJarsInLib() throws Exception {
        List<String> listed = new ArrayList<>();
        // The used part of the Envoy API is inside rollcall-xds.
        assertThat(components().findValuesAsString("group")).contains(ENVOY);
        for (JsonNode component : components()) {
            if (component.get("group").asString().equals(ENVOY)) {
                continue;
            }
            for (JsonNode hash : component.get("hashes")) {
                if (hash.get("alg").asString().equals("SHA-256")) {
                    listed.add(hash.get("content").asString());
                }
            }
        }

        // rollcall-gateway.jar holds only a manifest. It is the subject of the SBOM instead of a component.
        assertThat(ShellCommand.lines(full, "sha256sum lib/*.jar | grep -v /rollcall-gateway.jar | cut -d ' ' -f 1"))
                .containsExactlyInAnyOrderElementsOf(listed);
    }

    @Test
    void everyLibrary_isAttributed_andTheTextOfItsLicenseIsIncluded() throws IOException {
        String attributions = Files.readString(full.resolve("THIRD-PARTY.txt"));
        assertThat(components())
                .filteredOn(component -> !component.get("group").asString().equals("io.rollcall"))
                .isNotEmpty()
                .allSatisfy(library -> {
                    String name = library.get("name").asString();
                    assertThat(attributions)
                            .contains(name + ":" + library.get("version").asString());
                    if (library.get("group").asString().equals("org.bouncycastle")) {
                        // This license is not on the SPDX list.
                        assertThat(licenseInJar(
                                        name + "-" + library.get("version").asString()))
                                .contains("The Legion of the Bouncy Castle", "Permission is hereby granted");
                        return;
                    }
                    assertThat(library.get("licenses").findValuesAsString("id"))
                            .as("the licenses of %s", name)
                            .anyMatch(id -> Files.exists(full.resolve("licenses/" + id + ".txt")));
                });
    }

    private String licenseInJar(String library) throws IOException {
        try (FileSystem jar = FileSystems.newFileSystem(full.resolve("lib/" + library + ".jar"))) {
            return Files.readString(jar.getPath("META-INF/LICENSE.md"));
        }
    }

    @Test
    void withTheExampleConfiguration_theGatewayServesTheClient_andStopsOnSigterm(@TempDir Path etc) throws Exception {
        DevCerts certs = DevCerts.in(etc.resolve("dev"));
        certs.issue(NodeRange.parse("alpha:1-1"));
        ShellCommand.lines(etc, """
                mkdir namespaces && cp -R dev/gateway tls && cp -R dev/alpha namespaces
                sed "s|issuer: .*|issuer: $2|" "$1/conf/gateway.yaml" >gateway.yaml
                echo 'dev: true' >>gateway.yaml
                """, full, certs.namespace("alpha").name().issuer());
        String serve = "JAVA_OPTS=-Xlog:class+load:classes"
                + " exec \"$1/bin/rollcall-gateway\" serve --config gateway.yaml --data-dir data"
                + " --trust-domain \"$2\" --max-token-lifetime 31d --host localhost --port 0 --console-port 0";

        try (ChildProcess gateway = ShellCommand.start(etc, serve, full, DevCerts.TRUST_DOMAIN)) {
            String target = gateway.awaitLine("Gateway ready:").split("[ ,]")[3];
            String nodes = " node list --credentials dev/alpha/operator-admin --target \"$2\"";
            ShellCommand.lines(etc, "\"$1/bin/rollcall\"" + nodes, cli, target);
            ShellCommand.lines(etc, "\"$JAVA_HOME/bin/java\" -jar \"$1/lib/rollcall.jar\"" + nodes, full, target);

            assertThat(gateway.terminate()).isZero();
            assertThat(gateway.lines()).noneMatch(line -> line.contains("SLF4J"));
        }
        assertThat(Files.readAllLines(etc.resolve("classes")))
                .as("the loaded classes of the xDS service")
                .filteredOn(line -> line.contains("AggregatedDiscoveryServiceGrpc"))
                .isNotEmpty();
    }
}
