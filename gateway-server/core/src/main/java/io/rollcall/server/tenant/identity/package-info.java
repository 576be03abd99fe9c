/** The enrolled and revoked identities, and the times of their renewals. */
@NullMarked
package io.rollcall.server.tenant.identity;

import org.jspecify.annotations.NullMarked;
