/** Value types that identify namespaces (tenants), nodes and sessions. */
@NullMarked
package io.rollcall.server.namespace;

import org.jspecify.annotations.NullMarked;
