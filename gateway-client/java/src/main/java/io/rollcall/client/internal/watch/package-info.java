/**
 * Keeps a view of a namespace current. {@code ViewAssembler} builds the views from the messages of a watch stream.
 */
@NullMarked
package io.rollcall.client.internal.watch;

import org.jspecify.annotations.NullMarked;
