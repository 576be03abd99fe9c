/** Wires the components of a gateway in dependency order. */
@NullMarked
package io.rollcall.server.app;

import org.jspecify.annotations.NullMarked;
