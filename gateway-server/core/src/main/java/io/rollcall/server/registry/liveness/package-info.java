/**
 * Node leases. Heartbeats renew a lease; without heartbeats, the node is first suspected of having failed, and then its
 * lease expires. All times are measured on the monotonic clock.
 */
@NullMarked
package io.rollcall.server.registry.liveness;

import org.jspecify.annotations.NullMarked;
