/** The stored join tokens. */
@NullMarked
package io.rollcall.server.tenant.jointoken;

import org.jspecify.annotations.NullMarked;
