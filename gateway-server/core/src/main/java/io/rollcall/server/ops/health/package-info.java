/** Determines whether the gateway is alive and ready. */
@NullMarked
package io.rollcall.server.ops.health;

import org.jspecify.annotations.NullMarked;
