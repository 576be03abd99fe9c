/** Forwards writes and heartbeats to the gateway that owns the namespace, and receives them there. */
@NullMarked
package io.rollcall.server.cluster.forward;

import org.jspecify.annotations.NullMarked;
