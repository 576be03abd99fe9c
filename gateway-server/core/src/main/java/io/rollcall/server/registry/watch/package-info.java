/** Streams the changes of a namespace to its watchers in order, without gaps or duplicates (W1). */
@NullMarked
package io.rollcall.server.registry.watch;

import org.jspecify.annotations.NullMarked;
