/** Signal handling for the command line and the demo. */
@NullMarked
package io.rollcall.process;

import org.jspecify.annotations.NullMarked;
