package io.rollcall.server.access.cert;

import io.rollcall.server.access.cert.HandshakeFailure.Reason;
import java.security.cert.CertificateException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a client certificate fails validation. The message describes the problem for operators. The client
 * receives only a TLS alert.
 */
public final class CertificateRefusedException extends CertificateException {
    private final Reason reason;
    private final transient @Nullable PresentedCertificate presented;

    /** @param message a description of the problem for operators */
    public CertificateRefusedException(Reason reason, String message) {
        this(reason, message, null, null);
    }

    public CertificateRefusedException(Reason reason, String message, @Nullable Throwable cause) {
        this(reason, message, cause, null);
    }

    private CertificateRefusedException(
            Reason reason, String message, @Nullable Throwable cause, @Nullable PresentedCertificate presented) {
        super(message, cause);
        this.reason = reason;
        this.presented = presented;
    }

    /** Returns a copy of this exception that includes the refused certificate. */
    public CertificateRefusedException withCertificate(PresentedCertificate certificate) {
        return new CertificateRefusedException(reason, String.valueOf(getMessage()), this, certificate);
    }

    /** Returns the reason that appears in metrics and in the audit log. */
    public Reason reason() {
        return reason;
    }

    /**
     * Converts this exception to a {@link HandshakeFailure}, which is used for metrics and the audit log.
     * {@code address} is the client's remote address.
     */
    public HandshakeFailure toHandshakeFailure(String address) {
        return new HandshakeFailure(reason, address, String.valueOf(getMessage()), presented);
    }
}
