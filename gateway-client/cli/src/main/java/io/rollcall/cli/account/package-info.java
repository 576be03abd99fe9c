/** {@code rollcall api-token}. */
@NullMarked
package io.rollcall.cli.account;

import org.jspecify.annotations.NullMarked;
