package io.rollcall.server.admin.view;

import java.time.Instant;

/**
 * The validity period of a gateway certificate or of a namespace's CA certificate.
 *
 * @param namespace the CA's namespace, or empty for a certificate of the gateway
 */
public record CertificateValidity(
        String namespace, String subject, String serial, Instant validFrom, Instant expiresAt) {}
