/**
 * Per-namespace quotas on the gateway's resources, and an estimate of the memory needed if all quotas are fully used.
 */
@NullMarked
package io.rollcall.server.access.limits;

import org.jspecify.annotations.NullMarked;
