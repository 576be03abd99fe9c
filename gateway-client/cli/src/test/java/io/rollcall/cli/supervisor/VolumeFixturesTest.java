package io.rollcall.cli.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.testing.RecordedFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Pins the format of a volume's state. CONTRIBUTING.md explains how to change it. */
class VolumeFixturesTest {
    private static final Path FIXTURES = Path.of("src/test/resources/stored/rollcall-state.jsonl");

    @TempDir
    private Path dir;

    @Test
    void eachPhaseAndMark_isRead_andWrittenBackUnchanged() throws IOException {
        List<VolumeState> states = new ArrayList<>();
        for (String json : Files.readAllLines(FIXTURES)) {
            Path file = Files.writeString(dir.resolve("rollcall-state"), json);
            try (Volume volume = new Volume(dir)) {
                VolumeState state = volume.state();
                states.add(state);
                volume.store(VolumeState.EMPTY); // An unchanged state would not be written.
                volume.store(state);
            }
            assertThat(file).hasContent(json);
        }

        assertThat(states).map(VolumeState::phase).contains(VolumeState.Phase.values());
        assertThat(states).flatMap(VolumeState::marks).contains(VolumeState.Mark.values());
        assertThat(states).map(VolumeState::cluster).containsOnly(new Cluster(3, "cluster1", "server1"));
    }

    @Test
    void anUnknownMissingOrNullField_isRefused_andKept() throws IOException {
        String json = Files.readAllLines(FIXTURES).getFirst();
        assertRefused(json.replace("NEW", "UNKNOWN"));
        assertRefused(json.replace("EMPTIED", "UNKNOWN"));

        JsonNode root = new ObjectMapper().readTree(json);
        for (ObjectNode object : List.of((ObjectNode) root.get("cluster"), (ObjectNode) root)) {
            for (Map.Entry<String, JsonNode> field : object.deepCopy().properties()) {
                object.putNull(field.getKey());
                assertRefused(root.toString());
                object.remove(field.getKey());
                assertRefused(root.toString());
                object.set(field.getKey(), field.getValue());
            }
            object.put("unknown", true);
            assertRefused(root.toString());
            object.remove("unknown");
        }
    }

    @Test
    void theDataDirectoryAndTheViewFile_keepTheirNames() throws IOException {
        try (Volume volume = new Volume(dir)) {
            assertThat(volume.data()).hasFileName("data");
            assertThat(volume.viewFile()).hasFileName("rollcall-view.json");
        }
    }

    @Test
    void d4_theFilesOfAReleasedVolume_areUsedAsTheyAre() throws Exception {
        CertificateAuthority ca =
                CertificateAuthority.selfSigned(CertificateSpec.authority("CN=test"), Clock.systemUTC());
        Credential member = ca.certificate(CertificateSpec.server("CN=root"));
        String fingerprint = sha256(ca.credential().keyPem() + ca.credential().certificatePem());
        Map<String, String> parts = Map.of(
                "CA_KEY", ca.credential().keyPem(),
                "CA_CERTIFICATE", ca.credential().certificatePem(),
                "MEMBER_KEY", member.keyPem(),
                "MEMBER_CERTIFICATE", member.certificatePem(),
                "CHECKSUM",
                        "Checksum " + sha256("10.0.0.2" + fingerprint + member.certificatePem() + member.keyPem())
                                + "\n");
        Map<Path, String> files = writeVolume(parts);
        Files.writeString(
                dir.resolve("rollcall-state"), Files.readAllLines(FIXTURES).get(5));

        try (Volume volume = new Volume(dir)) {
            volume.requireStartable(false, List.of(1, 2, 3));
            ClusterCa stored = volume.readCa();
            stored.certifyMember("10.0.0.2");

            assertThat(stored.fingerprint())
                    .as("the value that the members compare")
                    .isEqualTo(fingerprint);
            assertThat(stored.writeClientFiles(dir.resolve("client"), Optional.empty()))
                    .contains("key.pem");
        }
        files.forEach((file, content) -> assertThat(file).hasContent(content));
        assertThat(Path.of("recipes/galera")).content().contains("/rollcall-galera-unsynced");
        assertThat(Path.of("recipes/mongodb.js")).content().contains("/rollcall-mongodb-member");
    }

    @ParameterizedTest
    @MethodSource("io.rollcall.testing.RecordedFiles#all")
    void d4_theVolumeThatAReleaseHasWritten_isUsedAsItIs(RecordedFiles recorded) throws Exception {
        CertificateAuthority ca =
                CertificateAuthority.selfSigned(CertificateSpec.authority("CN=test"), Clock.systemUTC());
        String caPem = ca.credential().keyPem() + ca.credential().certificatePem();
        Credential member = ca.certificate(CertificateSpec.server("CN=root"));
        String memberPem = member.certificatePem() + member.keyPem();
        String checksum = sha256("127.72.0.1" + sha256(caPem) + memberPem);
        recorded.copy(
                "volume",
                dir,
                (file, placeholder) -> placeholder.equals("SHA256")
                        ? checksum
                        : RecordedFiles.pemBlock(file.endsWith("ca.pem") ? caPem : memberPem, placeholder));
        Files.createFile(Files.createDirectory(dir.resolve("data")).resolve("member"));

        try (Volume volume = new Volume(dir)) {
            volume.requireStartable(false, List.of(1));
            volume.readCa().certifyMember("127.72.0.1");

            assertThat(volume.state().phase()).isEqualTo(VolumeState.Phase.MEMBER);
            assertThat(volume.state().cluster().epoch()).isOne();
        }
        assertThat(dir.resolve("rollcall-tls/member.pem")).content().endsWith(memberPem);
    }

    private Map<Path, String> writeVolume(Map<String, String> parts) throws IOException {
        Map<Path, String> files = new HashMap<>();
        for (String line : Files.readAllLines(FIXTURES.resolveSibling("volume.txt"))) {
            if (!line.startsWith("#")) {
                List<String> words = List.of(line.split(" +"));
                Path file = dir.resolve(words.getFirst());
                Files.createDirectories(file.getParent());
                files.put(
                        file,
                        String.join("", words.stream().skip(1).map(parts::get).toList()));
                Files.writeString(file, files.get(file));
            }
        }
        return files;
    }

    private static String sha256(String text) throws Exception {
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** If a later release could not read the lock file, it could start a second server on the same data. */
    @Test
    void theServerThatTheLockFileNames_isRecognized() throws IOException {
        ProcessHandle server = ProcessHandle.current();
        Instant start = server.info().startInstant().orElse(Instant.EPOCH);
        Files.writeString(dir.resolve("rollcall-lock"), "process " + server.pid() + ", started at " + start);

        assertThatThrownBy(() -> new Volume(dir).close()).hasMessageContaining("is still running");
    }

    private void assertRefused(String json) throws IOException {
        Path file = Files.writeString(dir.resolve("rollcall-state"), json);

        assertThatThrownBy(() -> new Volume(dir).close(), "%s", json).hasMessageContaining("from a newer release");
        assertThat(file).hasContent(json);
    }
}
