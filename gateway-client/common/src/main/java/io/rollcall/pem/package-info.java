/**
 * Reads certificates, private keys and revocation lists from PEM files, in the formats that common tools produce. This
 * package uses only the JDK, and is shared by the gateway, the console and the client.
 *
 * <p><b>Not API.</b> Only Rollcall's own modules may use this package, which may change in any release.
 */
@NullMarked
package io.rollcall.pem;

import org.jspecify.annotations.NullMarked;
