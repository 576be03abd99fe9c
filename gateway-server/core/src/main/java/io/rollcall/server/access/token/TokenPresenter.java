package io.rollcall.server.access.token;

import com.google.common.hash.Hashing;
import io.rollcall.server.base.identity.Caller;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;

/** The client that presents tokens on one connection, as identified by its certificate. Thread-safe. */
public final class TokenPresenter {
    private final String spiffeId;
    private final boolean isOperator;
    private final String thumbprint;

    /**
     * Each connection may periodically have one token verified without charging its namespace's
     * {@link SignatureBudget}. This is the time of the last such verification, or 0 if there has been none.
     */
    volatile long lastFreeVerificationMillis;

    /**
     * @param spiffeId the SPIFFE ID in {@code certificate}, which a token's subject must match
     * @param caller the caller that this ID names
     */
    public TokenPresenter(String spiffeId, Caller caller, X509Certificate certificate)
            throws CertificateEncodingException {
        this.spiffeId = spiffeId;
        this.isOperator = caller instanceof Caller.OperatorCaller;
        byte[] hash = Hashing.sha256().hashBytes(certificate.getEncoded()).asBytes();
        this.thumbprint = Base64.getUrlEncoder().withoutPadding().encodeToString(hash);
    }

    boolean isOperator() {
        return isOperator;
    }

    String spiffeId() {
        return spiffeId;
    }

    /**
     * Returns the certificate's {@code x5t#S256} thumbprint: its SHA-256 hash in unpadded base64url (RFC 8705 §3.1).
     */
    String thumbprint() {
        return thumbprint;
    }
}
