package io.rollcall.server.store.audit;

import io.rollcall.server.base.identity.CallIdentity;
import java.time.Instant;

/**
 * A client's rejection of an xDS response (see "ACK/NACK" in the xDS protocol documentation).
 *
 * @param resourceType the type of the rejected resources, from a fixed set of names such as {@code endpoints}
 * @param message the human-readable error detail from the client
 */
public record Nack(Instant at, CallIdentity client, String resourceType, String message) {}
