/** The CAs and signing keys of managed namespaces, their rotation, and the master key that encrypts them (E5). */
@NullMarked
package io.rollcall.server.tenant.authority;

import org.jspecify.annotations.NullMarked;
