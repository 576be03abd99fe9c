/**
 * Authentication for gRPC. These classes authenticate connections and calls with the {@code Authenticator}, and make
 * the caller's identity available to services.
 */
@NullMarked
package io.rollcall.server.auth.grpc;

import org.jspecify.annotations.NullMarked;
