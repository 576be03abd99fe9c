/**
 * Authentication: validates the connection's client certificate and the call's token. The certificate and the token
 * must identify the same caller.
 */
@NullMarked
package io.rollcall.server.auth;

import org.jspecify.annotations.NullMarked;
