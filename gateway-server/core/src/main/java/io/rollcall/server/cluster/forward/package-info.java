/**
 * Forwarding between gateways. A client may call any gateway in a gateway cluster; a standby forwards the requests that
 * only the namespace's owner can serve.
 *
 * <pre>
 *   AwaitOwnerInterceptor   holds a node's call until the namespace has an owner
 *   ForwardingInterceptor   then forwards the call to the owner, if the call is a write
 *   PeerLeases              forwards heartbeats to the owner, through the peer package's HeartbeatForwarder
 * </pre>
 */
@NullMarked
package io.rollcall.server.cluster.forward;

import org.jspecify.annotations.NullMarked;
