/** What the commands print and ask, and how they fail. */
@NullMarked
package io.rollcall.cli.output;

import org.jspecify.annotations.NullMarked;
