/** Configures which TLS servers are trusted, using only the JDK. Shared by the gateway and the console. */
@NullMarked
package io.rollcall.tls;

import org.jspecify.annotations.NullMarked;
