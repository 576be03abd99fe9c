package io.rollcall.server.tenant.change;

import java.time.Instant;

/** Who revoked a join token or an enrolled identity, when, and why. */
public record Revocation(String by, Instant at, String reason) {}
