package io.rollcall.server.admin.view;

import io.rollcall.server.access.cert.CertificateInfo;
import io.rollcall.server.access.token.TokenRules;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * What a namespace with an external CA trusts at this gateway.
 *
 * @param authorities the CAs, of which the first expires first
 * @param crl empty if the namespace has no CRL
 * @param keys the number of keys that verify tokens
 * @param keySetHost the server from which those keys are fetched, or empty if they are stored
 */
public record TrustReport(
        String trustDomain,
        List<CertificateInfo> authorities,
        Optional<Crl> crl,
        int keys,
        Optional<String> keySetHost,
        TokenRules tokens) {

    /** @param revoked the number of listed certificates */
    public record Crl(int revoked, Optional<Instant> nextUpdate) {}

    /** Returns the names of the claims that every token must match. Their values are for administrators only. */
    public String claimNames() {
        return String.join(", ", new TreeSet<>(tokens.claims().keySet()));
    }
}
