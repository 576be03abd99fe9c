/** {@code rollcall xds}. */
@NullMarked
package io.rollcall.cli.xds;

import org.jspecify.annotations.NullMarked;
