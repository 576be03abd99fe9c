/**
 * Authentication: tracks open connections, and checks the connection's client certificate and the call's token. The
 * certificate and the token must identify the same caller.
 *
 * <p>The related packages form layers, and each depends only on the layers below it. From the bottom up, they are
 * {@code cert}, {@code token}, {@code trust}, this package, {@code grpc} and {@code permissions}.
 */
@NullMarked
package io.rollcall.server.access.auth;

import org.jspecify.annotations.NullMarked;
