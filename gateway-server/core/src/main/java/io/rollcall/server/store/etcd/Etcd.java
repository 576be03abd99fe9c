package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.RangeResponse;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import java.util.List;

/** What the gateway asks of etcd. Each call is one attempt and takes a few seconds at most. Thread-safe. */
public interface Etcd extends AutoCloseable {
    /** Reads keys, as the majority of the members knows them. */
    RangeResponse range(RangeRequest request) throws EtcdException;

    TxnResponse txn(TxnRequest request) throws EtcdException;

    /** Deletes what was replaced before a revision. */
    void compact(long revision) throws EtcdException;

    /** Returns a new lease, whose keys are deleted unless it is kept alive. */
    long grant(long seconds) throws EtcdException;

    /** Keeps a lease alive. Returns the seconds that it runs from now on; 0 or less: it is gone. */
    long keepAlive(long lease) throws EtcdException;

    /** Ends a lease, and deletes its keys. */
    void revoke(long lease) throws EtcdException;

    /**
     * Reports all changes of the keys with a prefix, in etcd's order, without a gap. Goes on by itself when a member fails.
     *
     * @param from the first revision to report
     * @return ends the reports
     */
    Watching watch(ByteString prefix, long from, Listener listener);

    /** A watch that goes on until it is closed. */
    interface Watching extends AutoCloseable {
        @Override
        void close();
    }

    /** Receives what a watch reports, one call at a time. May wait. */
    interface Listener {
        /** @param events in the order of revisions; a change may be reported twice */
        void changed(List<Event> events);

        /** The watch has ended: the changes before a revision are not there any more. */
        void compacted(long revision);

        /** The watch has ended: etcd is at an earlier revision than it was, as after a restore. */
        void wentBack(long revision);
    }

    @Override
    void close();
}
