package io.rollcall.server.access.auth;

import io.rollcall.server.access.cert.Lifetime;
import java.time.Instant;

/**
 * The credentials that a caller has most recently used on one connection. The gateway has verified all of these values.
 *
 * @param certificate the lifetime of the certificate or of a CA in its path, whichever expires first
 * @param presentedAt the time of the latest call in which the token was accepted
 * @param activeAt when the connection was last known to be in use. This is at least {@code presentedAt}. A connection
 *     is in use for as long as it has an open stream that needs a token.
 */
public record CredentialUse(Lifetime certificate, Lifetime token, Instant presentedAt, Instant activeAt) {}
