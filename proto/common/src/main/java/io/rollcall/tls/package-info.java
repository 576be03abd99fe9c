/** Configures which TLS servers are trusted, using only the JDK. Shared by the gateway, console and client. */
@NullMarked
package io.rollcall.tls;

import org.jspecify.annotations.NullMarked;
