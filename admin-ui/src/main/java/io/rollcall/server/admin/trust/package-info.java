/** Tells other subjects what a namespace with an external CA trusts. */
@NullMarked
package io.rollcall.server.admin.trust;

import org.jspecify.annotations.NullMarked;
