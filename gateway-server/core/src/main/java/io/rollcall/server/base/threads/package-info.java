/**
 * The gateway's shared threads and the order in which its resources close. This package also terminates the process
 * when a critical thread dies or hangs, or when memory is exhausted.
 */
@NullMarked
package io.rollcall.server.base.threads;

import org.jspecify.annotations.NullMarked;
