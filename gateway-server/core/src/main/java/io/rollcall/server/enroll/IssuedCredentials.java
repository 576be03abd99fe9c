package io.rollcall.server.enroll;

import io.rollcall.records.IdentityName;
import io.rollcall.server.enroll.keys.CredentialSigner;
import java.time.Duration;

/**
 * The reply to an enrollment or a renewal; see {@code docs/reference/enrollment-protocol.md}.
 *
 * @param bundle the namespace's CA certificates in PEM format
 */
public record IssuedCredentials(
        IdentityName identity, CredentialSigner.Signed signed, String bundle, Duration renewAfter) {}
