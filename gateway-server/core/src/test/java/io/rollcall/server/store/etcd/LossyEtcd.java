package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.RangeResponse;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Wraps a real etcd client and drops selected txn requests or replies. Must be configured from one thread. */
class LossyEtcd implements Etcd {
    private final Etcd etcd;
    private final Deque<Loss> losses = new ArrayDeque<>();
    private BeforeWatch beforeWatch = () -> {};
    private volatile boolean dropsWatchEvents;

    enum Loss {
        REQUEST,
        REPLY
    }

    /** A hook that runs after a store has read its snapshot and before it starts its watch. */
    interface BeforeWatch {
        void run() throws IOException;
    }

    LossyEtcd(Etcd etcd) {
        this.etcd = etcd;
    }

    /**
     * Drops the request or the reply of the next commit attempt. Each call queues one loss, so n calls affect the next
     * n attempts.
     */
    synchronized void lose(Loss loss) {
        losses.add(loss);
    }

    /** Drops all watch events from now on. */
    void dropWatchEvents() {
        dropsWatchEvents = true;
    }

    LossyEtcd beforeWatch(BeforeWatch hook) {
        beforeWatch = hook;
        return this;
    }

    @Override
    public TxnResponse txn(TxnRequest request) throws EtcdException {
        Loss loss = next(request);
        if (loss == Loss.REQUEST) {
            throw new EtcdException("the request was lost", false, new IOException());
        }
        TxnResponse response = etcd.txn(request);
        if (loss == Loss.REPLY) {
            throw new EtcdException("the reply was lost", false, new IOException());
        }
        return response;
    }

    /**
     * Returns which part of this transaction to drop (the request or the reply), or null to drop nothing. Transactions
     * with a single comparison, such as those that acquire ownership of namespaces, are never affected.
     */
    private synchronized Loss next(TxnRequest request) {
        return request.getCompareCount() > 1 ? losses.poll() : null;
    }

    @Override
    public WatchHandle watch(ByteString prefix, long from, Listener listener) {
        BeforeWatch first = beforeWatch;
        beforeWatch = () -> {};
        try {
            first.run();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return etcd.watch(prefix, from, new Listener() {
            @Override
            public void changed(List<Event> events) {
                if (!dropsWatchEvents) {
                    listener.changed(events);
                }
            }

            @Override
            public void compacted(long revision) {
                listener.compacted(revision);
            }

            @Override
            public void rolledBack(long revision) {
                listener.rolledBack(revision);
            }
        });
    }

    @Override
    public RangeResponse range(RangeRequest request) throws EtcdException {
        return etcd.range(request);
    }

    @Override
    public void compact(long revision) throws EtcdException {
        etcd.compact(revision);
    }

    @Override
    public long grant(long seconds) throws EtcdException {
        return etcd.grant(seconds);
    }

    @Override
    public long keepAlive(long lease) throws EtcdException {
        return etcd.keepAlive(lease);
    }

    @Override
    public void revoke(long lease) throws EtcdException {
        etcd.revoke(lease);
    }

    @Override
    public void close() {
        etcd.close();
    }
}
