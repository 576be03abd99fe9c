/** The stored state of enrollment, and the changes that administrators make to it. */
@NullMarked
package io.rollcall.server.tenant.state;

import org.jspecify.annotations.NullMarked;
