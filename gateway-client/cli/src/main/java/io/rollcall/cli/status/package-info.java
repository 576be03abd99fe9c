/** {@code rollcall status}. */
@NullMarked
package io.rollcall.cli.status;

import org.jspecify.annotations.NullMarked;
