/** Determines whether the gateway is alive and ready. */
@NullMarked
package io.rollcall.server.api.health;

import org.jspecify.annotations.NullMarked;
