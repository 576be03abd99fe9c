/**
 * Stores the registry and the records in etcd, so that several gateways can share them. This package does not
 * decide which gateway owns a namespace. It only fences each commit with the owner's token ({@code CommitFence}).
 *
 * <pre>
 *   EtcdStore        writes this gateway's commits to etcd
 *   Replica          receives the writes of all gateways through a single etcd watch
 *   EtcdKeys         the key layout
 *   EtcdRegistry     reads and adopts a whole registry
 * EtcdRestore      restores a backup into an unused prefix
 *   Etcd             the interface through which the gateway calls etcd; EtcdClient implements it over gRPC
 * </pre>
 */
@NullMarked
package io.rollcall.server.store.etcd;

import org.jspecify.annotations.NullMarked;
