/** The files of a new installation, which {@code rollcall-gateway init} writes. */
@NullMarked
package io.rollcall.server.init;

import org.jspecify.annotations.NullMarked;
