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

/** A real etcd, some of whose transactions get lost, on the way there or on the way back. Used by one thread, as it is set. */
final class LossyEtcd implements Etcd {
    private final Etcd etcd;
    private final Deque<Loss> losses = new ArrayDeque<>();
    private BeforeWatch beforeWatch = () -> {};
    private volatile boolean isDeaf;

    enum Loss {
        REQUEST,
        REPLY
    }

    /** What happens between a follower's snapshot and its watch. */
    interface BeforeWatch {
        void run() throws IOException;
    }

    LossyEtcd(Etcd etcd) {
        this.etcd = etcd;
    }

    /** Loses the next commit this way; called several times: those after it, too. */
    synchronized void lose(Loss loss) {
        losses.add(loss);
    }

    /** Loses all that watches report from now on. */
    void deafen() {
        isDeaf = true;
    }

    LossyEtcd beforeWatch(BeforeWatch what) {
        beforeWatch = what;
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

    /** @return null: it arrives; claims always do */
    private synchronized Loss next(TxnRequest request) {
        return request.getCompareCount() > 1 ? losses.poll() : null;
    }

    @Override
    public Watching watch(ByteString prefix, long from, Listener listener) {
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
                if (!isDeaf) {
                    listener.changed(events);
                }
            }

            @Override
            public void compacted(long revision) {
                listener.compacted(revision);
            }

            @Override
            public void wentBack(long revision) {
                listener.wentBack(revision);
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
