package io.rollcall.server.cluster.ownership;

import io.rollcall.etcd.RequestOp;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.server.store.etcd.EtcdException;
import io.rollcall.server.store.etcd.FakeEtcd;
import java.time.Duration;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Makes the simulated etcd run out of space from time to time. As in etcd, a write can fail and still be applied. */
final class SpaceQuota {
    private final FakeEtcd etcd;
    private final Random random;
    private final LongSupplier now;
    private final Consumer<String> log;
    private long fullUntil;

    SpaceQuota(FakeEtcd etcd, Random random, LongSupplier now, Consumer<String> log) {
        this.etcd = etcd;
        this.random = random;
        this.now = now;
        this.log = log;
    }

    /** Throws etcd's NOSPACE error if etcd is full, or if this transaction fills it. */
    void check(TxnRequest request) throws EtcdException {
        if (request.getSuccessList().stream().noneMatch(RequestOp::hasRequestPut)) {
            return;
        }
        if (now.getAsLong() < fullUntil) {
            throw FakeEtcd.noSpace();
        }
        if (random.nextInt(100) == 0) {
            fullUntil =
                    now.getAsLong() + Duration.ofMillis(random.nextInt(1_000)).toNanos();
            boolean isApplied = random.nextBoolean();
            log.accept("etcd is full, and " + (isApplied ? "applies" : "refuses") + " the write that fills it");
            if (isApplied) {
                etcd.txn(request);
            }
            throw FakeEtcd.noSpace();
        }
    }
}
