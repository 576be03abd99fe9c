/** The format, level and filters of the gateway's application log. */
@NullMarked
package io.rollcall.server.ops.logging;

import org.jspecify.annotations.NullMarked;
