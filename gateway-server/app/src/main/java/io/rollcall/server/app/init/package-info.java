/** The files of a new installation, which {@code rollcall-gateway init} writes. */
@NullMarked
package io.rollcall.server.app.init;

import org.jspecify.annotations.NullMarked;
