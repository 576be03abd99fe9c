/**
 * The command-line client, {@code rollcall}. Each subcommand is implemented by a class with a matching name.
 */
@NullMarked
package io.rollcall.cli;

import org.jspecify.annotations.NullMarked;
