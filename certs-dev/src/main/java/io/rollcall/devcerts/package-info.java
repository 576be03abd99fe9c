/**
 * A development CA that issues certificates and tokens, so that users can try Rollcall on one machine. The gateway
 * uses this package only for {@code serve --dev}.
 */
@NullMarked
package io.rollcall.devcerts;

import org.jspecify.annotations.NullMarked;
