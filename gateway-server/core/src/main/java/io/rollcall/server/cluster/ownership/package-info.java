/**
 * Decides which gateway owns each namespace. The other gateways are standbys: they replicate the namespace, and one of
 * them takes over if the owner fails. Namespaces change owners in groups, which are called slots.
 *
 * <pre>
 *   OwnershipLoop    drives the classes below, from joining the gateway cluster to leaving it
 *   SlotClaimer      claims vacant slots, rebalances slots and hands them over
 *   Slot             the state of one slot's claim in etcd
 *   SlotAssignment   computes the preferred owner of each slot
 * </pre>
 */
@NullMarked
package io.rollcall.server.cluster.ownership;

import org.jspecify.annotations.NullMarked;
