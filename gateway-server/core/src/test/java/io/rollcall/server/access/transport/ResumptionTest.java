package io.rollcall.server.access.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.testing.EchoService;
import io.rollcall.server.testing.TestNodePort;
import io.rollcall.server.testing.Tool;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Verifies that TLS sessions cannot be resumed. Resuming a session requires no certificate, so a client with a revoked
 * certificate could reconnect that way. {@link TlsDefaults} disables resumption.
 */
class ResumptionTest {
    private static final byte[] EMPTY_SETTINGS = {0, 0, 0, 4, 0, 0, 0, 0, 0};
    // An HTTP/2 PING frame with a nonzero stream ID, which is a protocol error (RFC 9113 §6.7). The test sends it to
    // make the server close the connection after the TLS handshake, so that openssl exits.
    private static final byte[] PING_ON_A_STREAM = {0, 0, 8, 6, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0};

    @TempDir
    private Path directory;

    private String openssl(int port, String... options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Tool.OPENSSL.path(),
                "s_client",
                "-connect",
                "localhost:" + port,
                "-alpn",
                "h2",
                "-ign_eof",
                "-servername",
                "localhost"));
        command.addAll(List.of(options));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (var in = process.getOutputStream()) {
            in.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            in.write(EMPTY_SETTINGS);
            in.write(PING_ON_A_STREAM);
        } catch (IOException closedByPeer) {
            assertThat(closedByPeer).hasMessageContaining("Broken pipe");
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        process.waitFor();
        return output;
    }

    @ParameterizedTest
    @ValueSource(strings = {"-tls1_2", "-tls1_3"})
    void aSession_isNotResumed(String protocol) throws Exception {
        DevCerts certs = DevCerts.in(directory);
        certs.issue(NodeRange.of("alpha", 1, 1));
        Path node = certs.namespace("alpha").nodeDirectory(1);
        String certificate = node.resolve("cert.pem").toString();
        String key = node.resolve("key.pem").toString();
        Path session = directory.resolve("session");
        try (TestNodePort nodePort = new TestNodePort(certs, Clock.systemUTC(), new EchoService())) {
            String first = openssl(
                    nodePort.port(), protocol, "-cert", certificate, "-key", key, "-sess_out", session.toString());
            assertThat(first).contains("New, TLSv1").doesNotContain("alert");
            assertThat(nodePort.connections).hasValue(1);

            List<String> resumeOptions = new ArrayList<>(List.of(protocol));
            if (Files.exists(session)) {
                resumeOptions.addAll(List.of("-sess_in", session.toString()));
            }
            String second = openssl(nodePort.port(), resumeOptions.toArray(new String[0]));

            assertThat(second).doesNotContain("Reused,").contains("alert");
            assertThat(nodePort.connections).hasValue(1);
        }
    }
}
