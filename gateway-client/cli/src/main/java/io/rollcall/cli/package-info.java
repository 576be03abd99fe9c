/**
 * The command-line client, {@code rollcall}. Each subcommand is implemented by a class with a matching name.
 *
 * <p><b>Not API.</b> Only Rollcall's own modules may use this package, which may change in any release.
 */
@NullMarked
package io.rollcall.cli;

import org.jspecify.annotations.NullMarked;
