package io.rollcall.server.access.cert;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A failed TLS handshake. Every failure is counted in metrics and logged. A failure caused by the client certificate is
 * also recorded in the audit log.
 *
 * @param address the remote address, or empty if unknown
 * @param detail a description of the problem for operators, which is never sent to the client
 * @param certificate the client certificate, or null if the certificate is missing or cannot be parsed
 */
public record HandshakeFailure(
        Reason reason,
        String address,
        String detail,
        @Nullable PresentedCertificate certificate) {

    /** The fixed set of failure reasons. The names appear as metric labels and in the audit log. */
    public enum Reason {
        /** The client sent no certificate. */
        CERTIFICATE_MISSING(true),
        /** The certificate cannot be parsed. */
        CERTIFICATE_UNREADABLE(true),
        /**
         * The gateway's TLS library does not support the client's key type. This applies to Ed25519 keys, and to P-521
         * keys under TLS 1.3.
         */
        CERTIFICATE_UNSUPPORTED(true),
        /**
         * The certificate is not a valid SPIFFE leaf certificate (X509-SVID). A valid leaf has exactly one SPIFFE ID,
         * has a key usage that permits client authentication, and is not a CA.
         */
        CERTIFICATE_PROFILE(true),
        /** The chain starts with a CA certificate instead of the leaf (RFC 8446 §4.4.2). */
        CERTIFICATE_ORDER(true),
        /** The client's certificate chain has more certificates than the gateway accepts. */
        CERTIFICATE_CHAIN_TOO_LONG(true),
        /** The certificate names a trust domain or namespace that this gateway does not serve. */
        NAMESPACE_UNKNOWN(true),
        /** No certification path leads to a trust anchor of the namespace. */
        CERTIFICATE_UNTRUSTED(true),
        /** The certificate or a CA in its path has expired. */
        CERTIFICATE_EXPIRED(true),
        /** The certificate or a CA in its path is not valid yet. Check the clocks. */
        CERTIFICATE_NOT_YET_VALID(true),
        /** The certificate or a CA in its path is on one of the namespace's CRLs. */
        CERTIFICATE_REVOKED(true),
        /** An administrator has blocked the certificate in the console. */
        CERTIFICATE_BLOCKED(true),
        /** In a managed namespace, an administrator has revoked the identity that had this key. */
        KEY_REVOKED(true),
        /** In a managed namespace, the identity was forgotten, or has enrolled another key. */
        KEY_NOT_ENROLLED(true),
        /** The certificate violates a path length, name or key usage constraint of a CA in its path (RFC 5280 §6.1). */
        CERTIFICATE_CONSTRAINT(true),
        /** The certification path contains a key that is too short or a signature with a weak hash. */
        CERTIFICATE_WEAK(true),
        /** The client does not trust the gateway's certificate. */
        GATEWAY_UNTRUSTED(false),
        /** The client aborted the handshake with a TLS alert that no more specific reason covers. */
        PEER_ALERT(false),
        /** The client sent plaintext or a PROXY protocol header instead of TLS. */
        PLAINTEXT(false),
        /** A connection from a load balancer did not start with a PROXY protocol header. */
        PROXY_HEADER(false),
        /**
         * A handshake message was too large. For a legitimate client, this means that its certificate chain exceeds
         * {@code max-certificate-chain-size}.
         */
        MESSAGE_TOO_LARGE(false),
        /** The client supports no TLS version that the gateway accepts (tls-min-version). */
        PROTOCOL_VERSION(false),
        /** The client and the gateway have no cipher suite in common. */
        NO_SHARED_CIPHER(false),
        /** The TLS handshake succeeded, but the client did not negotiate HTTP/2 (ALPN). */
        NO_HTTP2(false),
        /** The client did not finish the handshake in time. */
        TIMEOUT(false),
        /** The client closed the connection during the handshake. */
        CLOSED(false),
        /** The handshake failed for another reason. See the gateway's log for details. */
        OTHER(false);

        private final boolean isCertificateFailure;

        Reason(boolean isCertificateFailure) {
            this.isCertificateFailure = isCertificateFailure;
        }

        /** Returns the metric label for this reason. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /**
         * Returns whether a missing or invalid client certificate caused the failure. Such failures are security
         * events.
         */
        public boolean isCertificateFailure() {
            return isCertificateFailure;
        }
    }
}
