/**
 * Writes files so that they survive a crash, and keeps other users from tricking a process that runs as root into
 * reading or overwriting a file of their choice.
 *
 * <p><b>Not API.</b> Only Rollcall's own modules may use this package, which may change in any release.
 */
@NullMarked
package io.rollcall.file;

import org.jspecify.annotations.NullMarked;
