package io.rollcall.client.internal.enrollment;

import java.util.Optional;

/**
 * What an enrollment request says about the identity that the node needs.
 *
 * @param identity the identity that the gateway must assign, such as {@code node/3}, or empty to accept any
 * @param acceptsAnyId whether the gateway may instead assign another ID if the node has lost {@code identity}
 * @param ephemeral whether the identity must be ephemeral or must not be, or empty if the join token decides
 */
record IdentityClaim(Optional<String> identity, boolean acceptsAnyId, Optional<Boolean> ephemeral) {}
