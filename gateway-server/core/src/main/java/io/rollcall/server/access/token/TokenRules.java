package io.rollcall.server.access.token;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * What a namespace requires of a token, besides its signature.
 *
 * @param issuer the value that the {@code iss} claim must have, or empty to skip this check
 * @param requireBinding whether the token must be bound to the client certificate (RFC 8705 §3.1)
 * @param audience the value that the {@code aud} claim must include
 * @param maxLifetime the maximum time between the token's issue and its expiry
 * @param claims top-level string claims that must match exactly. If there are any, the token of a node or a reader need
 *     not name its caller.
 */
public record TokenRules(
        Optional<String> issuer,
        boolean requireBinding,
        String audience,
        Duration maxLifetime,
        Map<String, String> claims) {}
