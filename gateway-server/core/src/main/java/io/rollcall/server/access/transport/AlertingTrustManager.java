package io.rollcall.server.access.transport;

import io.netty.handler.ssl.OpenSslCertificateException;
import io.netty.internal.tcnative.CertificateVerifier;
import io.rollcall.server.access.cert.CertificateRefusedException;
import io.rollcall.server.access.cert.ChainTrustManager;
import io.rollcall.server.access.cert.HandshakeFailure.Reason;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

/**
 * A trust manager that makes the server send the appropriate TLS alert (RFC 8446 §6.2) when it refuses a client
 * certificate. By default, Netty sends {@code internal_error} for every refusal. This class instead throws an exception
 * that carries an OpenSSL verification error code, and BoringSSL translates that code into an alert:
 *
 * <pre>
 *   refusal reason                   OpenSSL code   TLS alert
 *   expired                          10             certificate_expired (45)
 *   revoked                          23             certificate_revoked (44)
 *   untrusted certificate            20             unknown_ca (48)
 *   unknown namespace                20             unknown_ca (48)
 *   any other reason                 28             bad_certificate (42)
 * </pre>
 *
 * <p>An untrusted certificate and an unknown namespace get the same alert, so that a client cannot find out which
 * namespaces exist. A running node stops when it receives {@code certificate_revoked} (I2), so that alert is sent only
 * if a certificate or key was explicitly revoked or blocked.
 *
 * <p>Clients take every alert for a fault of their certificate. If the namespace is damaged, the handshake therefore
 * completes. That grants nothing: {@code Authenticator} validates the certificate again, and every call on the
 * connection gets a transient error. If the namespace's CA is unreadable, no certificate can be verified, so anyone who
 * guesses the name gets that error, as at the enrollment port.
 */
final class AlertingTrustManager extends ChainTrustManager {
    private final ChainTrustManager delegate;

    AlertingTrustManager(ChainTrustManager delegate) {
        this.delegate = delegate;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        try {
            delegate.checkClientTrusted(chain, authType);
        } catch (CertificateRefusedException e) {
            if (e.reason() != Reason.NAMESPACE_DAMAGED) {
                throw new OpenSslCertificateException(e, verificationError(e.reason()));
            }
        }
    }

    private static int verificationError(Reason reason) {
        return switch (reason) {
            case CERTIFICATE_EXPIRED -> CertificateVerifier.X509_V_ERR_CERT_HAS_EXPIRED;
            case CERTIFICATE_REVOKED, CERTIFICATE_BLOCKED, KEY_REVOKED -> CertificateVerifier.X509_V_ERR_CERT_REVOKED;
            case CERTIFICATE_UNTRUSTED, NAMESPACE_UNKNOWN ->
                CertificateVerifier.X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY;
            default -> CertificateVerifier.X509_V_ERR_CERT_REJECTED;
        };
    }
}
