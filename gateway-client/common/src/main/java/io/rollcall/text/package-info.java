/**
 * Text that both the gateway and the command line handle: durations, untrusted text that must be safe to print, and the
 * warnings that precede a destructive action.
 *
 * <p><b>Not API.</b> Only Rollcall's own modules may use this package, which may change in any release.
 */
@NullMarked
package io.rollcall.text;

import org.jspecify.annotations.NullMarked;
