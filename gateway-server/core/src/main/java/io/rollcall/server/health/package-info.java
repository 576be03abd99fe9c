/** Health checks and Prometheus metrics of the gateway. */
@NullMarked
package io.rollcall.server.health;

import org.jspecify.annotations.NullMarked;
