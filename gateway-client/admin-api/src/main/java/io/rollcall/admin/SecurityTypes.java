package io.rollcall.admin;

import java.time.Instant;
import java.util.List;

/** Certificates, their blocks, and the gateway's refusals. */
public final class SecurityTypes {
    private SecurityTypes() {}

    public record Security(List<CertificateValidity> credentials, List<Block> blocks, List<RefusalCount> refusals) {}

    /** @param namespace The CA's namespace, or empty for a certificate of the gateway. */
    public record CertificateValidity(
            String namespace, String subject, String serial, Instant validFrom, Instant expiresAt) {}

    public record Block(BlockedCertificate certificate, String by, Instant at, String reason) {}

    public record BlockedCertificate(String member, String serial) {}

    /** @param reason The error reason that callers receive. */
    public record RefusalCount(String reason, long count, String remedy) {}

    /**
     * @param member The certificate's holder, such as alpha/node/7.
     * @param serial The serial number in hex.
     */
    public record CertificateRequest(
            String member,
            String serial,
            @Schema(min = 1, max = 200) String reason) implements Request {}
}
