/** The fleet map, a grid in which the console draws each node as a small cell. */
@NullMarked
package io.rollcall.server.admin.fleet;

import org.jspecify.annotations.NullMarked;
