package io.rollcall.server.identity;

/**
 * Knows which members' certificates administrators have blocked. {@link TrustPolicies} asks it after a certificate's
 * path was validated, and again when the namespace's policy is renewed. Thread-safe; asked on event loops, so it never
 * waits.
 */
@FunctionalInterface
public interface CertificateBlocks {
    CertificateBlocks NONE = (holder, serial) -> false;

    /** @param serial the certificate's serial number, as {@link CallIdentity#serial()} */
    boolean contains(Caller holder, String serial);
}
