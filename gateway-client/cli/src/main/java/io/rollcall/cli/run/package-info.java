/** The commands on a node's machine: {@code enroll}, {@code register}, {@code run} and {@code volume}. */
@NullMarked
package io.rollcall.cli.run;

import org.jspecify.annotations.NullMarked;
