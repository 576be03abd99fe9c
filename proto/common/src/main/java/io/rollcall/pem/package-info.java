/**
 * Reads certificates, private keys and revocation lists from PEM files, in the formats that common tools produce. This
 * package uses only the JDK, and is shared by the gateway, the console and the client.
 */
@NullMarked
package io.rollcall.pem;

import org.jspecify.annotations.NullMarked;
