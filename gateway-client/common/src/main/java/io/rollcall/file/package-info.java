/**
 * Writes files so that they survive a crash, and keeps root from using the files of other users.
 *
 * <p><b>Not API.</b> Only Rollcall's own modules may use this package, which may change in any release.
 */
@NullMarked
package io.rollcall.file;

import org.jspecify.annotations.NullMarked;
