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

    public HandshakeFailure(Reason reason, String address, String detail) {
        this(reason, address, detail, null);
    }

    /** The fixed set of failure reasons. The names appear as metric labels and in the audit log. */
    public enum Reason {
        /** The client sent no certificate. */
        CERTIFICATE_MISSING(true),
        /** The certificate cannot be parsed. */
        CERTIFICATE_UNREADABLE(true),
        /**
         * The certificate's key type is unsupported. Ed25519 keys are never supported, and P-521 keys are not supported
         * with TLS 1.3.
         */
        CERTIFICATE_UNSUPPORTED(true),
        /** The certificate is a CA, does not have exactly one SPIFFE ID, or does not permit client authentication. */
        CERTIFICATE_PROFILE(true),
        /** The chain starts with a CA certificate instead of the leaf (RFC 8446 §4.4.2). */
        CERTIFICATE_ORDER(true),
        /** The chain has too many certificates. */
        CERTIFICATE_CHAIN_TOO_LONG(true),
        /** This gateway does not serve the trust domain or the namespace that the certificate's SPIFFE ID names. */
        NAMESPACE_UNKNOWN(true),
        /** The gateway cannot tell whether the certificate is valid, because it cannot read the namespace's data. */
        NAMESPACE_DAMAGED(true),
        /** No certification path leads to a trust anchor of the namespace. */
        CERTIFICATE_UNTRUSTED(true),
        /** The certificate or a CA in its path has expired. */
        CERTIFICATE_EXPIRED(true),
        /** The certificate or a CA in its path is not valid yet. Check the clocks. */
        CERTIFICATE_NOT_YET_VALID(true),
        /** The certificate or a CA in its path is on a CRL. */
        CERTIFICATE_REVOKED(true),
        /** An administrator has blocked the certificate. */
        CERTIFICATE_BLOCKED(true),
        /** An administrator has revoked the enrolled identity. */
        KEY_REVOKED(true),
        /** The certificate's key is outdated, because the same identity has since enrolled another key. */
        KEY_SUPERSEDED(true),
        /**
         * The certificate's key is not enrolled in its managed namespace. Either the enrolled identity was removed, or
         * the gateway has no record of the key, for example because the gateway was restored from an older backup.
         */
        KEY_NOT_ENROLLED(true),
        /** The certificate violates a CA's path length, name or key usage constraint (RFC 5280 §6.1). */
        CERTIFICATE_CONSTRAINT(true),
        /** The path contains a weak key or signature hash. */
        CERTIFICATE_WEAK(true),
        /** The client does not trust the gateway's certificate. */
        GATEWAY_UNTRUSTED(false),
        /** The client aborted the handshake with a TLS alert that no more specific constant covers. */
        PEER_ALERT(false),
        /** The client sent plaintext or a PROXY protocol header instead of TLS. */
        PLAINTEXT(false),
        /** A load balancer sent no PROXY protocol header. */
        PROXY_HEADER(false),
        /** A handshake message exceeds {@code max-certificate-chain-size}. */
        MESSAGE_TOO_LARGE(false),
        /** The client supports no TLS version that tls-min-version allows. */
        PROTOCOL_VERSION(false),
        /** The client offers no accepted cipher suite or curve. */
        NO_SHARED_CIPHER(false),
        /** The client did not negotiate HTTP/2 (ALPN). */
        NO_HTTP2(false),
        /** The client did not finish the handshake in time. */
        TIMEOUT(false),
        /** The client closed the connection during the handshake. */
        CLOSED(false),
        /** The handshake failed for any other reason. The gateway's log has the details. */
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
