/** {@code rollcall node}. */
@NullMarked
package io.rollcall.cli.node;

import org.jspecify.annotations.NullMarked;
