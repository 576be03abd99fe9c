/**
 * Records when each cluster was down or degraded, and when no gateway could have noticed that (H5). Also stores mutes.
 */
@NullMarked
package io.rollcall.server.tenant.incident;

import org.jspecify.annotations.NullMarked;
