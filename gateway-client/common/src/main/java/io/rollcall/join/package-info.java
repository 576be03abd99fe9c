/**
 * The join token, which the gateway creates and the clients parse.
 *
 * <p><b>Not API.</b> Only Rollcall's own modules may use this package, which may change in any release.
 */
@NullMarked
package io.rollcall.join;

import org.jspecify.annotations.NullMarked;
