/** The liveness and readiness probes for load balancers and orchestrators: {@code /livez} and {@code /readyz}. */
@NullMarked
package io.rollcall.adminui.health;

import org.jspecify.annotations.NullMarked;
