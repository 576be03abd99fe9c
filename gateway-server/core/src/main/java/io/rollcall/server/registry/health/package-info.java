/** Derives each node's state and each cluster's health from the registry. */
@NullMarked
package io.rollcall.server.registry.health;

import org.jspecify.annotations.NullMarked;
