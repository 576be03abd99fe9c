/** {@code rollcall doctor}. */
@NullMarked
package io.rollcall.cli.doctor;

import org.jspecify.annotations.NullMarked;
