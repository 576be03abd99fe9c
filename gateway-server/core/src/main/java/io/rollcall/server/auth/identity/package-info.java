/** Value types that identify a caller. */
@NullMarked
package io.rollcall.server.auth.identity;

import org.jspecify.annotations.NullMarked;
