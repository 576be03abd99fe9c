/**
 * The program {@code rollcall-gateway}. Each subcommand parses its arguments, calls the package that does the work, and
 * prints the result.
 */
@NullMarked
package io.rollcall.server.app.command;

import org.jspecify.annotations.NullMarked;
