package io.rollcall.server.tenant.blocklist;

import java.time.Instant;

/**
 * The stored record of a blocked certificate.
 *
 * @param by the name of the administrator who blocked the certificate
 * @param reason the reason that the administrator gave
 */
public record CertificateBlock(MemberCertificate certificate, String by, Instant at, String reason) {}
