package io.rollcall.server.admin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStore.PasswordProtection;
import java.security.KeyStore.PrivateKeyEntry;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A self-signed certificate for localhost, generated with the JDK's keytool.
 *
 * @param tls a TLS context, for either a client or a server, that presents this certificate and trusts only this
 *     certificate
 * @param anonymous a TLS context for a client that trusts this certificate but has no client certificate
 */
public record Certificates(Path chain, Path key, SSLContext tls, SSLContext anonymous) {

    private static final String PASSWORD = "changeit";

    /** Caches keys by algorithm, because running keytool and decrypting its key store take longer than most tests. */
    private static final Map<String, PrivateKeyEntry> KEYS = new HashMap<>();

    /**
     * Writes a certificate and its private key to PEM files in the directory. All tests in this JVM share one
     * certificate per algorithm.
     *
     * @param algorithm the key algorithm, EC or RSA
     */
    public static synchronized Certificates writeTo(Path directory, String algorithm)
            throws IOException, GeneralSecurityException {
        if (!KEYS.containsKey(algorithm)) {
            Path store = directory.resolve(algorithm + ".p12");
            generate(store, algorithm);
            KEYS.put(algorithm, (PrivateKeyEntry)
                    KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray()).getEntry("console", protection()));
        }
        return write(directory, KEYS.get(algorithm), algorithm);
    }

    private static PasswordProtection protection() {
        return new PasswordProtection(PASSWORD.toCharArray());
    }

    private static void generate(Path store, String algorithm) throws IOException {
        keytool(List.of(
                "-genkeypair",
                "-alias",
                "console",
                "-keyalg",
                algorithm,
                "-dname",
                "CN=localhost",
                "-ext",
                "san=dns:localhost,ip:127.0.0.1",
                "-validity",
                "2",
                "-storetype",
                "PKCS12",
                "-storepass",
                PASSWORD,
                "-keystore",
                store.toString()));
    }

    private static Certificates write(Path directory, PrivateKeyEntry entry, String algorithm)
            throws IOException, GeneralSecurityException {
        // Use JKS, because PKCS12 runs 10,000 rounds of key derivation each time the key is stored or read.
        KeyStore keys = KeyStore.getInstance("JKS");
        keys.load(null, null);
        keys.setEntry("console", entry, protection());
        Path chain = pem(
                directory.resolve(algorithm + "-cert.pem"),
                "CERTIFICATE",
                entry.getCertificate().getEncoded());
        Path key = pem(
                directory.resolve(algorithm + "-key.pem"),
                "PRIVATE KEY",
                entry.getPrivateKey().getEncoded());

        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("console", keys.getCertificate("console"));
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        KeyManagerFactory keyManagers = KeyManagerFactory.getInstance("PKIX");
        keyManagers.init(keys, PASSWORD.toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keyManagers.getKeyManagers(), trust.getTrustManagers(), null);
        SSLContext anonymous = SSLContext.getInstance("TLS");
        anonymous.init(null, trust.getTrustManagers(), null);
        return new Certificates(chain, key, tls, anonymous);
    }

    private static Path pem(Path file, String label, byte[] der) throws IOException {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return Files.writeString(file, "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n");
    }

    private static void keytool(List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC"));
        command.addAll(arguments);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes());
        try {
            if (!process.waitFor(60, TimeUnit.SECONDS) || process.exitValue() != 0) {
                throw new IOException("keytool failed: " + output);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while keytool ran", e);
        }
    }
}
