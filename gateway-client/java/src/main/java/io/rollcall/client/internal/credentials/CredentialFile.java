package io.rollcall.client.internal.credentials;

import io.rollcall.client.CredentialsException;
import io.rollcall.file.FileErrors;
import io.rollcall.file.InputLimit;
import io.rollcall.file.RootGuard;
import io.rollcall.pem.Pem;
import io.rollcall.pem.PemException;
import io.rollcall.text.InputText;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.util.List;

/**
 * Reads certificate, key and token files. Each error message includes the file's path and what the file should contain.
 */
public final class CredentialFile {
    /** The maximum size of a credential file. The limit guards against loading an unrelated large file by mistake. */
    private static final InputLimit LIMIT = InputLimit.ofMib(1);

    private CredentialFile() {}

    /** Reads one or more certificates, in the order in which they appear in the file. */
    public static List<X509Certificate> certificates(Path file) {
        try {
            return Pem.certificates(read(file));
        } catch (PemException e) {
            throw new CredentialsException(file + " " + e.getMessage(), e);
        }
    }

    /** Reads a client's key, and refuses a type with which the gateway's TLS 1.3 handshake would fail. */
    public static PrivateKey privateKey(Path file) {
        try {
            return requireSupported(Pem.privateKey(read(file)), file.toString());
        } catch (PemException e) {
            throw new CredentialsException(file + " " + e.getMessage(), e);
        }
    }

    static PrivateKey requireSupported(PrivateKey key, String source) {
        String type = key instanceof ECKey ec
                ? "P-" + ec.getParams().getCurve().getField().getFieldSize()
                : key instanceof EdECKey edwards ? edwards.getParams().getName() : key.getAlgorithm();
        if (!List.of("P-256", "P-384", "RSA").contains(type)) {
            throw new CredentialsException(
                    source + " has a key of the type " + type + " (expected: P-256, P-384 or RSA)");
        }
        return key;
    }

    public static String token(Path file) {
        return InputText.unquote(text(file));
    }

    public static String text(Path file) {
        try {
            return InputText.decode(read(file));
        } catch (CharConversionException e) {
            throw new CredentialsException(file + " " + e.getMessage(), e);
        }
    }

    public static byte[] read(Path file) {
        try (InputStream in = RootGuard.open(file)) {
            return LIMIT.read(in);
        } catch (NoSuchFileException e) {
            throw new CredentialsException(
                    "cannot read " + file
                            + ": No such file; check the path, or create the credentials with 'rollcall enroll'",
                    e);
        } catch (IOException e) {
            throw new CredentialsException("cannot read " + file + ": " + FileErrors.reason(e), e);
        }
    }
}
