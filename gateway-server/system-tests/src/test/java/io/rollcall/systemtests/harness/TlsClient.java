package io.rollcall.systemtests.harness;

import io.rollcall.server.testing.Tool;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Connects to the gateway with {@code openssl s_client}, whose TLS implementation is independent of the gateway's. Most
 * methods return the text that openssl prints.
 */
public final class TlsClient {
    private static final byte[] EMPTY_SETTINGS = {0, 0, 0, 4, 0, 0, 0, 0, 0};
    // A PING frame with a nonzero stream ID is an HTTP/2 protocol error (RFC 9113 §6.7). The client sends this frame
    // after the TLS handshake to make the server close the connection, which causes openssl to exit.
    private static final byte[] PING_ON_A_STREAM = {0, 0, 8, 6, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0};
    private static final Pattern PEM =
            Pattern.compile("-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----\n", Pattern.DOTALL);

    private static final Pattern ALERT = Pattern.compile("SSL alert number (\\d+)");

    private final int port;
    private final String protocol;

    /**
     * Creates a client. {@code protocol} is the openssl option that selects the TLS version, such as {@code -tls1_3}.
     */
    public TlsClient(int port, String protocol) {
        this.port = port;
        this.protocol = protocol;
    }

    /** Connects with the certificate and key in the given directory, and saves the TLS session to a file. */
    public String connect(Path credentialsDir, Path session) throws IOException, InterruptedException {
        return run(
                "-cert",
                credentialsDir.resolve("cert.pem").toString(),
                "-key",
                credentialsDir.resolve("key.pem").toString(),
                "-sess_out",
                session.toString());
    }

    /**
     * Connects without a client certificate, and tries to resume the TLS session saved in the file {@code session}, if
     * that file exists.
     */
    public String resume(Path session) throws IOException, InterruptedException {
        return Files.exists(session) ? run("-sess_in", session.toString()) : run();
    }

    /**
     * Connects with the certificate and key in the given directory, and offers only the given cipher suites.
     *
     * @param suites cipher suites for TLS 1.2 or older, as a list in the format of {@code openssl ciphers}
     */
    public String connectWithCiphers(String suites, Path credentialsDir) throws IOException, InterruptedException {
        return run(
                "-cipher",
                suites,
                "-cert",
                credentialsDir.resolve("cert.pem").toString(),
                "-key",
                credentialsDir.resolve("key.pem").toString());
    }

    /**
     * Connects with the certificate and key in the given directory, and accepts only the given signature algorithms.
     *
     * @param algorithms a list in the format of {@code openssl s_client -sigalgs}
     */
    public String connectWithSignatureAlgorithms(String algorithms, Path credentialsDir)
            throws IOException, InterruptedException {
        return run(
                "-sigalgs",
                algorithms,
                "-cipher",
                "ALL:@SECLEVEL=0",
                "-cert",
                credentialsDir.resolve("cert.pem").toString(),
                "-key",
                credentialsDir.resolve("key.pem").toString());
    }

    /**
     * Connects with the given certificate and key, even if they are weak.
     *
     * @param chain a file of additional certificates to send after the leaf
     */
    public String connectWithCertificate(Path certificate, Path key, Optional<Path> chain)
            throws IOException, InterruptedException {
        List<String> options = new ArrayList<>(
                List.of("-cipher", "DEFAULT@SECLEVEL=0", "-cert", certificate.toString(), "-key", key.toString()));
        chain.ifPresent(file -> options.addAll(List.of("-cert_chain", file.toString())));
        return run(options.toArray(String[]::new));
    }

    /** Connects without a client certificate. The returned output includes the server's certificate chain. */
    public String connectWithoutCertificate(String... options) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of(options));
        all.add("-showcerts");
        return run(all.toArray(String[]::new));
    }

    /** Connects with the certificate and key in the given directory, and offers only HTTP/1.1. */
    public String withoutHttp2(Path credentialsDir) throws IOException, InterruptedException {
        return run(
                "-alpn",
                "http/1.1",
                "-cert",
                credentialsDir.resolve("cert.pem").toString(),
                "-key",
                credentialsDir.resolve("key.pem").toString());
    }

    /**
     * Returns the numeric code of the TLS alert that openssl received (RFC 8446 §6), or empty if the output shows no
     * alert.
     */
    public static OptionalInt alert(String output) {
        Matcher alert = ALERT.matcher(output);
        return alert.find() ? OptionalInt.of(Integer.parseInt(alert.group(1))) : OptionalInt.empty();
    }

    /** Returns the server's certificate in PEM format. */
    public String serverCertificate() throws IOException, InterruptedException {
        Matcher certificate = PEM.matcher(run());
        if (!certificate.find()) {
            throw new AssertionError("the server presented no certificate");
        }
        return certificate.group();
    }

    /**
     * Runs openssl and returns its output. The client offers both HTTP/2 and HTTP/1.1. If it offered only HTTP/2, the
     * weak cipher suites that HTTP/2 forbids (RFC 9113 §9.2.2) would never be tried.
     */
    private String run(String... options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Tool.OPENSSL.path(),
                "s_client",
                "-connect",
                "localhost:" + port,
                "-alpn",
                "h2,http/1.1",
                "-ign_eof",
                protocol));
        command.addAll(List.of(options));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (var in = process.getOutputStream()) {
            in.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            in.write(EMPTY_SETTINGS);
            in.write(PING_ON_A_STREAM);
        } catch (IOException closedByPeer) {
            if (!String.valueOf(closedByPeer.getMessage()).contains("Broken pipe")) {
                throw closedByPeer;
            }
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        process.waitFor();
        return output;
    }
}
