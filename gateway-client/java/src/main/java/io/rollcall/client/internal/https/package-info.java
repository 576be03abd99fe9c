/** Sends HTTPS requests to the enrollment port and to the administration API. */
@NullMarked
package io.rollcall.client.internal.https;

import org.jspecify.annotations.NullMarked;
