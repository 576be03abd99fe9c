/**
 * The background tasks that check this gateway's replica against etcd. {@code ReplicaTasks} runs them.
 *
 * <pre>
 *   FreshnessMonitor   confirms that the replica is current, and raises an alarm if it is not (R2)
 *   SeenStateSaver     saves what the replica has seen, so that a restore of etcd is detected after a restart (D3)
 * </pre>
 */
@NullMarked
package io.rollcall.server.cluster.replica;

import org.jspecify.annotations.NullMarked;
