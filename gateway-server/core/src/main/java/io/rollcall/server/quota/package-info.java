/**
 * Per-namespace quotas on the gateway's resources, and an estimate of the memory needed if all quotas are fully used.
 */
@NullMarked
package io.rollcall.server.quota;

import org.jspecify.annotations.NullMarked;
