package io.rollcall.server.mesh;

import io.rollcall.server.identity.CallIdentity;
import java.time.Instant;

/**
 * A client's message that it does not accept what it was sent (xDS transport protocol, "ACK/NACK").
 *
 * @param resources their type, a word of a closed list such as {@code endpoints}
 * @param message the client's reason, for people
 */
public record Nack(Instant at, CallIdentity client, String resources, String message) {}
