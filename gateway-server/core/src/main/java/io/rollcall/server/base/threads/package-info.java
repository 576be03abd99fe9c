/** Terminates the process when a critical thread dies or hangs, or when memory is exhausted. */
@NullMarked
package io.rollcall.server.base.threads;

import org.jspecify.annotations.NullMarked;
