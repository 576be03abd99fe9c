/**
 * Writes files so that they survive a crash.
 *
 * <p><b>Not API.</b> Only Rollcall's own modules may use this package, which may change in any release.
 */
@NullMarked
package io.rollcall.file;

import org.jspecify.annotations.NullMarked;
