/** Provides a manually advanced clock and revocation lists for tests that issue certificates. */
@NullMarked
package io.rollcall.devcerts.testing;

import org.jspecify.annotations.NullMarked;
