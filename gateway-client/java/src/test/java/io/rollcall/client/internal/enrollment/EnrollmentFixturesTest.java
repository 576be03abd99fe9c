package io.rollcall.client.internal.enrollment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.Gson;
import io.rollcall.client.CredentialsException;
import io.rollcall.client.TestCa;
import io.rollcall.client.internal.credentials.JsonFields;
import io.rollcall.net.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pins the format of {@code enrollment.json}. The Python client's tests use the same fixtures. */
class EnrollmentFixturesTest {
    private static final Path FIXTURES = Path.of("src/test/resources/stored/enrollment.jsonl");

    @TempDir
    private Path dir;

    private EnrollmentState read(String json) {
        new EnrollmentWriter(dir).publish(Map.of("enrollment.json", json));
        return new EnrollmentDirectory(dir).state();
    }

    @Test
    void eachField_isRead_andWrittenBackByARenewal() throws IOException {
        new TestCa(dir, "ca").issue("", "URI:spiffe://example.com/ns/alpha/node/3");
        String certificate = Files.readString(dir.resolve("cert.pem"));
        Instant now = Instant.now();
        Set<String> fields = new HashSet<>();

        for (String json : Files.readAllLines(FIXTURES)) {
            EnrollmentState state = read(json);
            Map<String, Object> reply = Map.of(
                    "identity",
                    state.identity(),
                    "targets",
                    state.targets(),
                    "enroll_addresses",
                    state.enrollAddresses(),
                    "version",
                    state.version(),
                    "renew_after",
                    60,
                    "certificate",
                    certificate,
                    "gateway_ca",
                    certificate,
                    "bundle",
                    certificate,
                    "token",
                    "a.fake.token");
            Map<String, String> files = EnrollmentReply.parse(
                            new Gson().toJson(reply).getBytes(UTF_8),
                            new HostPort("gateway.example.com", 50053),
                            EnrollmentRequest.renewal(new EnrollmentDirectory(dir).key(), state, Optional.empty()),
                            now)
                    .files(state.joinTokenId(), state.kubernetesToken());

            String renewed = json.replace(
                    Long.toString(state.renewAt().getEpochSecond()), Long.toString(now.getEpochSecond() + 60));
            assertThat(files)
                    .containsOnlyKeys("cert.pem", "token.jwt", "ca.pem", "bundle.pem", "enrollment.json")
                    .containsEntry("enrollment.json", renewed + "\n");
            fields.addAll(JsonFields.parse(json.getBytes(UTF_8)).names());
        }
        assertThat(fields).isEqualTo(EnrollmentDirectory.STATE_FIELDS);
    }

    @Test
    void anUnknownField_isRefused_evenIfAnOlderStateIsReadable() throws IOException {
        String json = Files.readAllLines(FIXTURES).getFirst();
        read(json);

        for (String name : JsonFields.parse(json.getBytes(UTF_8)).names()) {
            assertThatThrownBy(() -> read(json.replace(name, "unknown")), "%s", name)
                    .isInstanceOf(CredentialsException.class)
                    .hasMessageContaining("enrollment.json has an unknown field");
        }
    }

    @Test
    void aMissingField_isRefused() throws IOException {
        for (String name : List.of("namespace", "identity", "targets", "enroll_addresses", "version", "renew_at")) {
            String json = Files.readAllLines(FIXTURES).getFirst().replaceFirst('"' + name + "\":[^,]*,", "");

            assertThatThrownBy(() -> read(json), "%s", name).hasMessageContaining("damaged");
        }
    }
}
