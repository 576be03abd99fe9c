/** Namespaces, with their CAs, join tokens and identities, and their deletion. */
@NullMarked
package io.rollcall.server.tenant;

import org.jspecify.annotations.NullMarked;
