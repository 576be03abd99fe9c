/** Derives each node's state and each cluster's health from the registry, and the advice that follows from them. */
@NullMarked
package io.rollcall.server.registry.health;

import org.jspecify.annotations.NullMarked;
