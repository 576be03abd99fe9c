/** The format, level and filters of the gateway's application log. */
@NullMarked
package io.rollcall.server.base.logging;

import org.jspecify.annotations.NullMarked;
