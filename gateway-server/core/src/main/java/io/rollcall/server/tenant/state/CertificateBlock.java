package io.rollcall.server.tenant.state;

import java.time.Instant;
import java.util.Objects;

/**
 * The stored record of a blocked certificate.
 *
 * @param by the name of the administrator who blocked the certificate
 * @param reason the reason that the administrator gave
 */
public record CertificateBlock(MemberCertificate certificate, String by, Instant at, String reason) {
    /** Refuses a damaged record here, before it can break the listing of another namespace. */
    public CertificateBlock {
        Objects.requireNonNull(certificate);
        Objects.requireNonNull(at);
    }
}
