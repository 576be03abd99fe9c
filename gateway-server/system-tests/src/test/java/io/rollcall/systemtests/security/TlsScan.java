package io.rollcall.systemtests.security;

import io.rollcall.server.testing.Tool;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The result of scanning a port with {@code sslscan}, an independent TLS scanner. */
final class TlsScan {
    private static final Pattern ENABLED = Pattern.compile("(?m)^(SSLv\\d|TLSv1\\.\\d) +enabled$");
    private static final Pattern CIPHER =
            Pattern.compile("(?m)^(?:Preferred|Accepted) +(TLSv1\\.\\d|SSLv\\d) +\\d+ bits +(\\S+)");

    private final String text;

    private TlsScan(String text) {
        this.text = text;
    }

    /**
     * Scans a port on localhost.
     *
     * @param credentialsDir the directory with the client certificate and key to present if the server requests a
     *     certificate
     */
    static TlsScan of(int port, Path credentialsDir) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(Tool.SSLSCAN.path(), "--no-colour", "--no-groups"));
        command.add("--certs=" + credentialsDir.resolve("cert.pem"));
        command.add("--pk=" + credentialsDir.resolve("key.pem"));
        command.add("localhost:" + port);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int exitCode = process.waitFor();
        if (exitCode != 0) {
            throw new AssertionError("sslscan exited with code " + exitCode + ": " + text);
        }
        return new TlsScan(text);
    }

    /** Returns the enabled protocol versions, such as {@code TLSv1.2} or {@code SSLv3}. */
    List<String> versions() {
        return ENABLED.matcher(text).results().map(match -> match.group(1)).toList();
    }

    /** Returns the OpenSSL names of the cipher suites that the server accepted for this protocol version. */
    List<String> ciphers(String version) {
        return CIPHER.matcher(text)
                .results()
                .filter(match -> match.group(1).equals(version))
                .map(match -> match.group(2))
                .toList();
    }

    /** Returns the complete output of {@code sslscan}. */
    String text() {
        return text;
    }
}
