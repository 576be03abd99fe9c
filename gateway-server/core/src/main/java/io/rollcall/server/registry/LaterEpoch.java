package io.rollcall.server.registry;

import org.jspecify.annotations.Nullable;

/**
 * An epoch beyond the registry's confirmed one, which a refused member has presented (B7). The store has probably been
 * rolled back, and the recorded members only appear to hold leases. Once their cluster is gone (B4), the registry
 * adopts this epoch instead of granting its number again, even if the member is just between two attempts.
 *
 * @param run the member's run, or null if that run is unnamed
 */
public record LaterEpoch(long number, @Nullable String run) {}
