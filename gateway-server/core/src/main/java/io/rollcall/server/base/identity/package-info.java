/** Value types that identify namespaces, nodes, sessions and callers. */
@NullMarked
package io.rollcall.server.base.identity;

import org.jspecify.annotations.NullMarked;
