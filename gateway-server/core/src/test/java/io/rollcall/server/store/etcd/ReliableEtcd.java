package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.RangeResponse;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A fault-free connection to a {@link FakeEtcd}. Nothing happens automatically: the test must advance the clock and
 * deliver watch events to the listeners.
 */
public class ReliableEtcd implements Etcd {
    public final FakeEtcd etcd = new FakeEtcd(_ -> {});
    final List<Listener> listeners = new ArrayList<>();
    final List<Long> compactions = new ArrayList<>();
    boolean deniesCompaction;
    public boolean reportsFull;
    public long now;

    @Override
    public boolean isFull() {
        return reportsFull;
    }

    public void advance(Duration time) {
        now += time.toNanos();
        etcd.expire(now, false);
    }

    @Override
    public RangeResponse range(RangeRequest request) throws EtcdException {
        return etcd.range(request);
    }

    @Override
    public TxnResponse txn(TxnRequest request) throws EtcdException {
        return etcd.txn(request);
    }

    @Override
    public long grant(long seconds) {
        return etcd.grant(Duration.ofSeconds(seconds).toNanos(), now);
    }

    @Override
    public long keepAlive(long lease) {
        return etcd.keepAlive(lease, now) ? 1 : 0;
    }

    @Override
    public void revoke(long lease) {
        etcd.revoke(lease);
    }

    @Override
    public void compact(long revision) throws EtcdException {
        if (deniesCompaction) {
            throw EtcdException.of(Status.PERMISSION_DENIED
                    .withDescription("etcdserver: permission denied")
                    .asRuntimeException());
        }
        if (revision > 1) {
            compactions.add(revision);
        }
    }

    @Override
    public WatchHandle watch(ByteString prefix, long from, Listener listener) {
        listeners.add(listener);
        return () -> {};
    }

    @Override
    public void close() {}
}
