/**
 * Authentication: tracks open connections, and checks the connection's client certificate and the call's token. The
 * certificate and the token must identify the same caller.
 *
 * <p>Each of the following packages depends only on those before it: {@code cert}, {@code token}, {@code trust}, this
 * package, {@code grpc} and {@code permissions}.
 */
@NullMarked
package io.rollcall.server.access.auth;

import org.jspecify.annotations.NullMarked;
