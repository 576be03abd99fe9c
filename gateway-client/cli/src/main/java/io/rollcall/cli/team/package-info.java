/** {@code rollcall team}. */
@NullMarked
package io.rollcall.cli.team;

import org.jspecify.annotations.NullMarked;
