/**
 * The HTTPS server for the console port and the enrollment port. It supports TLS 1.2/1.3 and HTTP/2, loads its
 * certificate from PEM files, disconnects slow clients, and limits the number of connections.
 * {@link io.rollcall.server.access.https.BoundedHttpClient} sends the gateway's own requests.
 */
@NullMarked
package io.rollcall.server.access.https;

import org.jspecify.annotations.NullMarked;
