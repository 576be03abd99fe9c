/** The private keys of managed namespaces: their encryption with the master key, and the signing of credentials. */
@NullMarked
package io.rollcall.server.tenant.keys;

import org.jspecify.annotations.NullMarked;
