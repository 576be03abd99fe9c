/**
 * The registry on etcd, which several gateways share: one decides, the others follow and one of them takes over.
 *
 * <pre>
 *   EtcdStore ──commits──▶ Etcd ◀──claims── Slot          EtcdClient: the real one, over gRPC
 *       ▲                   │
 *       └──── Replica ◀─────┘ one watch of all that gateways write
 * </pre>
 */
@NullMarked
package io.rollcall.server.store.etcd;

import org.jspecify.annotations.NullMarked;
