/** {@code rollcall join-token}. */
@NullMarked
package io.rollcall.cli.jointoken;

import org.jspecify.annotations.NullMarked;
