package io.rollcall.server.tenant.enroll;

import io.rollcall.protocol.RevocationList;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.authority.SigningKeys;
import java.time.Duration;
import java.util.Optional;

/**
 * The reply to an enrollment or a renewal; see {@code docs/reference/protocol.md#enrollment}.
 *
 * @param bundle the namespace's CA certificates in PEM format
 * @param version a value that identifies the current gateway addresses and CAs. The client reports it back, so that the
 *     gateway can ask for a renewal when they have changed (see {@link Rollout}).
 * @param revocations the keys that peers must refuse, or empty if this gateway cannot tell
 */
public record IssuedCredentials(
        IdentityName identity,
        SigningKeys.Signed signed,
        String bundle,
        String version,
        Duration renewAfter,
        Optional<RevocationList> revocations) {}
