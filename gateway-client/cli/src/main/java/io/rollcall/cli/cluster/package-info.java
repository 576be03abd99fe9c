/** {@code rollcall cluster}. */
@NullMarked
package io.rollcall.cli.cluster;

import org.jspecify.annotations.NullMarked;
