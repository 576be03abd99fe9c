/**
 * Tracks which gateways are running, and detects their failures.
 *
 * <pre>
 *   GatewayLease          keeps this gateway's etcd lease alive; the gateway's keys disappear when the lease expires
 *   GatewayIdLock         keeps two processes from using the same gateway id
 *   AdvertisedHost        chooses the address at which other gateways reach this one
 *   MemberPublisher       writes this gateway's membership record (Member) to etcd
 *   Membership            holds the records of all running gateways
 *   AbsentGateways        reports the gateways that were lost or stopped, until they return or are dismissed
 *   PeerFailureDetector   revokes the lease of a peer whose process has exited
 *   PartialPartition      chooses the gateways that step down when gateways cannot reach each other
 * </pre>
 */
@NullMarked
package io.rollcall.server.cluster.membership;

import org.jspecify.annotations.NullMarked;
