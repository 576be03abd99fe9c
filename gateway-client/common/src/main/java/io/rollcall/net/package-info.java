/**
 * Hosts, ports and routes, using only the JDK. Shared by the gateway, the console and the client.
 *
 * <p><b>Not API.</b> Only Rollcall's own modules may use this package, which may change in any release.
 */
@NullMarked
package io.rollcall.net;

import org.jspecify.annotations.NullMarked;
