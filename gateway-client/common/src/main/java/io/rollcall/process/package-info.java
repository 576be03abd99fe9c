/**
 * Handles the signals that a process receives, and reports which version of Rollcall the process runs.
 *
 * <p><b>Not API.</b> Only Rollcall's own modules may use this package, which may change in any release.
 */
@NullMarked
package io.rollcall.process;

import org.jspecify.annotations.NullMarked;
