package io.rollcall.server.access.cert;

import io.rollcall.pem.Pem;
import io.rollcall.pem.PemException;
import io.rollcall.server.base.system.InputFile;
import io.rollcall.text.PastedSecrets;
import io.rollcall.tls.ServerTrust;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;

/** Reads PEM files. Every error message includes the file's purpose, its path and the expected content. */
public final class PemFile {
    // One thread parses the files of all tenants, so limit their size. A huge file from one tenant would delay the
    // other tenants' updates (I4).
    private static final int MAX_BYTES = 1 << 20;
    static final int MAX_CRL_BYTES = 4 << 20; // about 80,000 entries in PEM

    private PemFile() {}

    /** Parses one type of PEM object. */
    private interface Reader<T> {
        T read(byte[] content) throws PemException;
    }

    /**
     * Returns all certificates in file order. The result is never empty.
     *
     * @param purpose a description of the file for error messages, such as "trust bundle of alpha"
     * @throws IllegalArgumentException if the file cannot be read or contains no certificate
     */
    public static List<X509Certificate> certificates(String purpose, Path file) {
        return certificates(purpose, InputFile.onDisk(file));
    }

    static List<X509Certificate> certificates(String purpose, InputFile file) {
        return read(purpose, file, MAX_BYTES, Pem::certificates);
    }

    /**
     * Returns a TLS client configuration that accepts an HTTPS server only if its certificate chains to a CA in the
     * file.
     *
     * @param purpose a description of the file for error messages
     * @throws IllegalArgumentException if the file cannot be read or contains no usable CA
     */
    public static ServerTrust serverTrust(String purpose, Path file) {
        return serverTrust(purpose, InputFile.onDisk(file));
    }

    public static ServerTrust serverTrust(String purpose, InputFile file) {
        try {
            return ServerTrust.in(file.toString(), certificates(purpose, file));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(purpose + ": " + file + " cannot be used: " + e.getMessage(), e);
        }
    }

    /**
     * Returns all CRLs in a PEM or DER file. The result is never empty.
     *
     * @throws IllegalArgumentException if the file cannot be read or contains no CRL
     */
    static List<X509CRL> revocationLists(String purpose, InputFile file) {
        return read(purpose, file, MAX_CRL_BYTES, Pem::revocationLists);
    }

    /**
     * Returns the unencrypted private key in the file. RSA, EC and Ed25519 keys are supported, in PKCS#8, PKCS#1 or
     * SEC1 format.
     *
     * @throws IllegalArgumentException if the file is missing or contains no such key. The message never includes the
     *     file's content. For a missing file, it also omits the path, because a user may have pasted the key itself in
     *     place of the path.
     */
    public static PrivateKey privateKey(String purpose, Path file) {
        if (!Files.exists(file)) {
            throw new IllegalArgumentException(purpose + ": " + PastedSecrets.NO_SUCH_FILE);
        }
        return read(purpose, InputFile.onDisk(file), MAX_BYTES, Pem::privateKey);
    }

    /** See {@link Pem#withoutRepeats}. */
    static InputFile withoutRepeats(
            String purpose, InputFile file, boolean holdsRevocationLists, Supplier<byte[]> other) {
        int maxBytes = holdsRevocationLists ? MAX_CRL_BYTES : MAX_BYTES;
        byte[] rest = read(
                purpose, file, maxBytes, content -> Pem.withoutRepeats(content, holdsRevocationLists, other.get()));
        return new InputFile(file.toString(), () -> rest);
    }

    private static <T> T read(String purpose, InputFile file, int maxBytes, Reader<T> reader) {
        try {
            return reader.read(file.read(purpose, maxBytes));
        } catch (PemException e) {
            throw new IllegalArgumentException(purpose + ": " + file + " " + e.getMessage(), e);
        }
    }
}
