/** The gRPC methods that receive heartbeats. */
@NullMarked
package io.rollcall.server.api.heartbeat;

import org.jspecify.annotations.NullMarked;
