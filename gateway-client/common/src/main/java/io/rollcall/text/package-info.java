/**
 * Makes untrusted text safe to print.
 *
 * <p><b>Not API.</b> Only Rollcall's own modules may use this package, which may change in any release.
 */
@NullMarked
package io.rollcall.text;

import org.jspecify.annotations.NullMarked;
