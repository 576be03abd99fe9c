/** The stored records of tenants, their private keys, and the changes that administrators make to them. */
@NullMarked
package io.rollcall.server.tenant.state;

import org.jspecify.annotations.NullMarked;
