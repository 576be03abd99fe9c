/**
 * Signal handling for the command line and the demo, the status of a supervised server, and Rollcall's version.
 *
 * <p><b>Not API.</b> Only Rollcall's own modules may use this package, which may change in any release.
 */
@NullMarked
package io.rollcall.process;

import org.jspecify.annotations.NullMarked;
