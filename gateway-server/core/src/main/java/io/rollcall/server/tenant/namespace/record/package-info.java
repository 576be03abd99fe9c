/** The stored record of each namespace. */
@NullMarked
package io.rollcall.server.tenant.namespace.record;

import org.jspecify.annotations.NullMarked;
