/** Hosts, ports and routes, using only the JDK. Shared by the gateway, the console and the client. */
@NullMarked
package io.rollcall.net;

import org.jspecify.annotations.NullMarked;
