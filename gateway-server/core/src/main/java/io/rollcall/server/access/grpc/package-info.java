/**
 * Authentication for gRPC. These classes authenticate connections and calls with the {@code Authenticator}, and make
 * the caller's identity available to services.
 */
@NullMarked
package io.rollcall.server.access.grpc;

import org.jspecify.annotations.NullMarked;
