/**
 * Stores the registry in etcd, so that several gateways can share the registry. One gateway owns each namespace. The
 * other gateways are standbys: they replicate the namespace, and one of them takes over if the owner fails.
 *
 * <pre>
 *   EtcdStore    writes this gateway's commits to etcd
 *   Slot         claims the ownership of a group of namespaces (a "slot") in etcd
 *   Replica      receives the writes of all gateways through a single etcd watch
 *   Etcd         the interface through which these classes call etcd; EtcdClient implements it over gRPC
 * </pre>
 */
@NullMarked
package io.rollcall.server.store.etcd;

import org.jspecify.annotations.NullMarked;
