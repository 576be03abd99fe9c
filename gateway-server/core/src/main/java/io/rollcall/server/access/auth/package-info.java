/**
 * Authentication: tracks open connections, and checks the connection's client certificate and the call's token. The
 * certificate and the token must identify the same caller. Each of these packages depends only on those before it:
 * {@code identity}, {@code cert}, {@code token}, {@code trust}, this package, {@code grpc} and {@code access}.
 */
@NullMarked
package io.rollcall.server.access.auth;

import org.jspecify.annotations.NullMarked;
