/**
 * Provides a manually advanced clock for tests that issue certificates. The clock is in the certs-dev module because
 * those tests already depend on certs-dev.
 */
@NullMarked
package io.rollcall.devcerts.testing;

import org.jspecify.annotations.NullMarked;
