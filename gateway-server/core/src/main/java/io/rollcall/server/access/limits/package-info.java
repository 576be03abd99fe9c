/**
 * Each namespace's quotas, the budget of memory and connections that all namespaces share, and the backlog of TLS
 * handshakes.
 */
@NullMarked
package io.rollcall.server.access.limits;

import org.jspecify.annotations.NullMarked;
