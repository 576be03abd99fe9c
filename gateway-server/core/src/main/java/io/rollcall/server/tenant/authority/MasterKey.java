package io.rollcall.server.tenant.authority;

import com.google.common.hash.Hashing;
import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.JWEObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.DirectDecrypter;
import com.nimbusds.jose.crypto.DirectEncrypter;
import com.nimbusds.jose.util.Base64URL;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.system.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.text.ParseException;
import java.util.Base64;
import java.util.Optional;

/**
 * The key that encrypts the private keys of managed namespaces. It is never written to the store, so a copy of the
 * store or of a backup cannot issue credentials (E5). Thread-safe.
 */
public final class MasterKey {
    private static final int BYTES = 32;
    private static final int ID_LENGTH = 16;

    /**
     * The JWE header parameter that names the namespace and CA to which the encrypted keys belong. Decryption checks
     * it, so encrypted keys that are copied into another namespace's record cannot be used there.
     */
    private static final String OWNER = "owner";

    private final byte[] key;
    private final String id;

    private MasterKey(byte[] key) {
        this.key = key;
        this.id = Hashing.sha256().hashBytes(key).toString().substring(0, ID_LENGTH);
    }

    /** Returns the content of a new master key file: 32 random bytes in base64, on one line. */
    public static String generate(SecureRandom random) {
        byte[] key = new byte[BYTES];
        random.nextBytes(key);
        return Base64.getEncoder().encodeToString(key) + "\n";
    }

    /** @throws IOException if the file cannot be read or is not a master key; the message names the file */
    public static MasterKey load(Path file) throws IOException {
        String text = SmallFile.secret(Setting.MASTER_KEY_FILE.name(), file);
        if (!text.matches("[A-Za-z0-9+/]{43}=")) {
            throw new IOException(Setting.MASTER_KEY_FILE + ": " + file + " is not a master key (expected: 32 bytes in"
                    + " base64, as 'rollcall-gateway init' writes them)");
        }
        return new MasterKey(Base64.getDecoder().decode(text));
    }

    /**
     * Encrypts the text with the master key, and returns a compact JWE (RFC 7516).
     *
     * @param owner names the namespace and CA to which the text belongs. Decryption succeeds only if it is given the
     *     same value
     */
    String encrypt(String plaintext, String owner) {
        JWEHeader header = new JWEHeader.Builder(JWEAlgorithm.DIR, EncryptionMethod.A256GCM)
                .keyID(id)
                .customParam(OWNER, owner)
                .build();
        JWEObject encrypted = new JWEObject(header, new Payload(plaintext));
        try {
            encrypted.encrypt(new DirectEncrypter(key));
        } catch (JOSEException e) {
            throw new IllegalStateException("every JDK supports AES-GCM", e);
        }
        return encrypted.serialize();
    }

    /**
     * Returns whether the JWE's header contains the ID of this key. This check is much faster than a decryption, but
     * does not prove that the JWE is intact.
     */
    public boolean isNamedIn(String jwe) {
        return new Base64URL(jwe.split("\\.", 2)[0]).decodeToString().contains('"' + id + '"');
    }

    /**
     * Decrypts a JWE from {@link #encrypt}. Returns empty if it was encrypted with another master key or for another
     * {@code owner}, or if it has been modified.
     */
    Optional<String> decrypt(String jwe, String owner) {
        try {
            JWEObject encrypted = JWEObject.parse(jwe);
            encrypted.decrypt(new DirectDecrypter(key));
            return owner.equals(encrypted.getHeader().getCustomParam(OWNER))
                    ? Optional.of(encrypted.getPayload().toString())
                    : Optional.empty();
        } catch (ParseException | JOSEException _) {
            return Optional.empty(); // Authenticated encryption cannot distinguish these causes.
        }
    }
}
