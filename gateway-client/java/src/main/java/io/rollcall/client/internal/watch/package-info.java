/**
 * Keeps a view of a namespace current. {@code WatchLoop} reads the stream and calls the listeners, and {@code
 * ViewAssembler} builds the views from its messages.
 */
@NullMarked
package io.rollcall.client.internal.watch;

import org.jspecify.annotations.NullMarked;
