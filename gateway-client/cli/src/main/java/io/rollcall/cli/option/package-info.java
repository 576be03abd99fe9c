/** The options and value types that several commands share. */
@NullMarked
package io.rollcall.cli.option;

import org.jspecify.annotations.NullMarked;
