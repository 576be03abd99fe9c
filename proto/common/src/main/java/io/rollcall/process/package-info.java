/** Signal handling for the command line and the demo, and the status of a supervised server. */
@NullMarked
package io.rollcall.process;

import org.jspecify.annotations.NullMarked;
