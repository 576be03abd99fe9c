/** Who may call the gateway, and how much: TLS, tokens, permissions and limits. */
@NullMarked
package io.rollcall.server.access;

import org.jspecify.annotations.NullMarked;
