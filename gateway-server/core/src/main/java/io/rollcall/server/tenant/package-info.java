/** Teams and namespaces, with their CAs, join tokens, identities and incidents, and the deletion of namespaces. */
@NullMarked
package io.rollcall.server.tenant;

import org.jspecify.annotations.NullMarked;
