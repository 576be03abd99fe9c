/** What all changes by administrators share: who makes the change, how it is refused, and how it is retried. */
@NullMarked
package io.rollcall.server.tenant.change;

import org.jspecify.annotations.NullMarked;
