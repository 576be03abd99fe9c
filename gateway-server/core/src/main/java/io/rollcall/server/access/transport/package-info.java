/** The gateway's gRPC servers: sockets, TLS and connection limits. */
@NullMarked
package io.rollcall.server.access.transport;

import org.jspecify.annotations.NullMarked;
