package io.rollcall.server.cluster.ownership;

import io.rollcall.server.cluster.membership.GatewayIdLock;
import io.rollcall.server.cluster.membership.GatewayLease;
import io.rollcall.server.cluster.membership.MemberPublisher;
import io.rollcall.server.cluster.membership.Membership;
import io.rollcall.server.store.etcd.Etcd;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.EtcdStore;
import io.rollcall.server.store.etcd.SeenRevision;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** A gateway's etcd store, membership and slots without a timer. A test calls {@link #tick} to run the loop once. */
public final class SteppedGateway {
    /** This executor starts no thread, because the loop is never started. */
    private static final ScheduledExecutorService UNUSED_TIMER = Executors.newSingleThreadScheduledExecutor();

    public final EtcdStore store;
    public final OwnershipLoop loop;
    final SlotClaimer slots;
    final MemberPublisher publisher;

    public SteppedGateway(
            Etcd etcd,
            String prefix,
            SeenRevision seen,
            SlotRules rules,
            SecureRandom random,
            EtcdStore.TimeSource time,
            Executor background)
            throws IOException {
        EtcdKeys keys = new EtcdKeys(prefix);
        Membership membership = new Membership(keys, seen.gateway(), time);
        GatewayIdLock idLock = new GatewayIdLock(etcd, keys, seen.gateway(), "the only directory", time);
        GatewayLease lease = new GatewayLease(etcd, idLock, rules.ttl(), rules.maxAckWindow(), time);
        publisher = new MemberPublisher(
                etcd, keys, seen.gateway(), lease, Clock.fixed(Instant.EPOCH, ZoneOffset.UTC), time);
        slots = new SlotClaimer(rules, etcd, keys, lease, membership, time, background);
        store = new EtcdStore(etcd, keys, seen, slots, List.of(membership, slots), random, time);
        lease.acquire();
        loop = new OwnershipLoop(store, slots, membership, lease, publisher, UNUSED_TIMER);
    }

    public void tick() throws IOException {
        loop.tick();
    }
}
