/**
 * Provides the threads, timers and retry delays that all clients in a JVM share.
 */
@NullMarked
package io.rollcall.client.internal.concurrent;

import org.jspecify.annotations.NullMarked;
