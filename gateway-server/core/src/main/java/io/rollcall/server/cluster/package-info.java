/**
 * The gateway cluster: {@code Cluster}, and its implementations for a standalone gateway and for gateways that share
 * one etcd.
 *
 * <pre>
 *   membership   tracks which gateways are running, and detects their failures
 *   ownership    decides which gateway owns each namespace
 *   replica      checks that this gateway's copy of the state is current
 *   pki          issues and renews the gateway's own certificates
 *   peer         connects the gateways with each other
 *   forward      forwards writes and heartbeats to the namespace's owner
 * </pre>
 */
@NullMarked
package io.rollcall.server.cluster;

import org.jspecify.annotations.NullMarked;
