package io.rollcall.server.auth.trust;

import io.rollcall.server.auth.identity.CallIdentity;
import io.rollcall.server.auth.identity.Caller;

/**
 * The client certificates that administrators have blocked. {@link TrustPolicies} consults the blocklist after a
 * certificate's path has been validated. Open connections are checked against the blocklist again whenever their
 * namespace's trust policy changes. Implementations are called on event loops, so they must be thread-safe and
 * non-blocking.
 */
@FunctionalInterface
public interface CertificateBlocklist {
    CertificateBlocklist NONE = (holder, serial) -> false;

    /** @param serial the certificate's serial number, in the format of {@link CallIdentity#serial()} */
    boolean contains(Caller holder, String serial);
}
