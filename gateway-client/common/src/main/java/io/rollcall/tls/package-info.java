/**
 * Configures which TLS servers are trusted, using only the JDK. Shared by the gateway, console and client.
 *
 * <p><b>Not API.</b> Only Rollcall's own modules may use this package, which may change in any release.
 */
@NullMarked
package io.rollcall.tls;

import org.jspecify.annotations.NullMarked;
