/** Verifies JSON Web Tokens (RFC 7519), and reads and downloads their signing keys. */
@NullMarked
package io.rollcall.server.access.token;

import org.jspecify.annotations.NullMarked;
