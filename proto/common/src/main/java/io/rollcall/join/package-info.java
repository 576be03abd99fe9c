/** The join token, which the gateway creates and the clients parse. */
@NullMarked
package io.rollcall.join;

import org.jspecify.annotations.NullMarked;
