/** Stores the lists that describe a namespace's past, which are its incidents and its runs. */
@NullMarked
package io.rollcall.server.tenant.history;

import org.jspecify.annotations.NullMarked;
