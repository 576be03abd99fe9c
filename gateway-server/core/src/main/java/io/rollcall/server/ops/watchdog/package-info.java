/** Terminates the process when a critical thread dies or hangs, or when memory is exhausted. */
@NullMarked
package io.rollcall.server.ops.watchdog;

import org.jspecify.annotations.NullMarked;
