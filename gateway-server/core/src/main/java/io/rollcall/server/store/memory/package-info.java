/** Keeps the registry in memory only. */
@NullMarked
package io.rollcall.server.store.memory;

import org.jspecify.annotations.NullMarked;
