package io.rollcall.server.access.cert;

import io.rollcall.protocol.KeyFingerprint;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.SpiffeId;
import io.rollcall.text.Printable;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/**
 * The unverified fields of a certificate that a client presented, for logging. Values are truncated and contain no
 * invisible characters.
 *
 * @param claimedId the SPIFFE ID in the certificate, or empty if there is none
 * @param claimedCaller the node, operator or reader that the SPIFFE ID names, or null if this gateway does not serve
 *     the ID's namespace
 * @param serial the serial number in hex
 * @param key the fingerprint of the public key
 */
public record PresentedCertificate(
        String claimedId, @Nullable Caller claimedCaller, String subject, String issuer, String serial, String key) {
    private static final int MAX_NAME_LENGTH = 200;
    private static final int MAX_SERIAL_LENGTH = 64; // RFC 5280 §4.1.2.2 allows 40 hex digits.

    /**
     * @param claimedId the SPIFFE ID in the certificate, or null if there is none
     * @param isServed whether this gateway serves the namespace in that ID
     */
    public static PresentedCertificate of(X509Certificate certificate, @Nullable SpiffeId claimedId, boolean isServed) {
        return new PresentedCertificate(
                claimedId == null ? "" : Printable.line(claimedId.toString(), MAX_NAME_LENGTH),
                claimedId != null && isServed ? claimedId.caller() : null,
                subject(certificate),
                Printable.line(certificate.getIssuerX500Principal().getName(), MAX_NAME_LENGTH),
                Printable.line(CallIdentity.serial(certificate), MAX_SERIAL_LENGTH),
                KeyFingerprint.of(certificate.getPublicKey()));
    }

    /** Returns the namespace of {@link #claimedCaller}, or null if there is no such caller. */
    public @Nullable NamespaceName claimedNamespace() {
        return claimedCaller == null ? null : claimedCaller.namespace();
    }

    static String subject(X509Certificate certificate) {
        return Printable.line(certificate.getSubjectX500Principal().getName(), MAX_NAME_LENGTH);
    }
}
