/**
 * Stores the registry and the other records, such as accounts, in etcd, so that several gateways can share them. This
 * package does not decide which gateway owns a namespace. It only makes a commit fail if the committing gateway is no
 * longer the owner (see {@code CommitFence}).
 *
 * <ul>
 * <li>{@code EtcdStore} writes this gateway's commits to etcd.
 * <li>{@code Replica} receives the writes of all gateways through a single etcd watch.
 * <li>{@code EtcdKeys} defines the key layout.
 * <li>{@code EtcdRegistry} reads a whole registry, and gives it a new ID after etcd was restored from a snapshot.
 * <li>{@code EtcdRestore} restores a backup into an unused prefix.
 * <li>{@code Etcd} is the interface through which the gateway calls etcd. {@code EtcdClient} implements it over gRPC.
 * </ul>
 */
@NullMarked
package io.rollcall.server.store.etcd;

import org.jspecify.annotations.NullMarked;
