/** Checks a configuration without starting a gateway. */
@NullMarked
package io.rollcall.server.app.check;

import org.jspecify.annotations.NullMarked;
