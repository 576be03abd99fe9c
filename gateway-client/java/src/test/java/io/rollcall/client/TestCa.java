package io.rollcall.client;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A certificate authority for a single test, created with the {@code openssl} command. */
public final class TestCa {

    private final Path directory;
    private final String name;

    public TestCa(Path directory, String name) {
        this.directory = directory;
        this.name = name;
        openssl(
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:P-256",
                "-nodes",
                "-days",
                "2",
                "-subj",
                "/CN=" + name,
                "-keyout",
                name + ".key",
                "-out",
                name + ".pem");
    }

    Path certificate() {
        return directory.resolve(name + ".pem");
    }

    /**
     * Issues a certificate with the given subject alternative name. Writes the certificate to {@code <prefix>cert.pem}, and its private key to {@code <prefix>key.pem}.
     */
    public void issue(String prefix, String alternativeName) {
        try {
            Files.writeString(
                    directory.resolve("extensions"),
                    "subjectAltName=" + alternativeName
                            + "\nbasicConstraints=critical,CA:FALSE\nkeyUsage=critical,digitalSignature\n");
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        openssl(
                "req",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:P-256",
                "-nodes",
                "-subj",
                "/CN=leaf",
                "-keyout",
                prefix + "key.pem",
                "-out",
                "request");
        openssl(
                "x509",
                "-req",
                "-in",
                "request",
                "-CA",
                name + ".pem",
                "-CAkey",
                name + ".key",
                "-CAcreateserial",
                "-days",
                "2",
                "-extfile",
                "extensions",
                "-out",
                prefix + "cert.pem");
    }

    /** Starts the openssl command, or skips the calling test if openssl is not installed. */
    private Process start(List<String> command) {
        try {
            return new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException _) {
            return abort("openssl is missing (on Debian or Ubuntu: apt-get install openssl)");
        }
    }

    private void openssl(String... arguments) {
        List<String> command = new ArrayList<>(List.of("openssl"));
        command.addAll(Arrays.asList(arguments));
        try {
            Process process = start(command);
            String output = new String(process.getInputStream().readAllBytes());
            if (process.waitFor() != 0) {
                throw new IllegalStateException(command + " failed: " + output);
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
