package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.RangeResponse;
import io.rollcall.etcd.RequestOp;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import java.util.List;

/**
 * The etcd operations that the gateway uses. Each request times out after a few seconds. Only reads of keys may be
 * retried automatically; every other call makes one attempt. Thread-safe.
 */
public interface Etcd extends AutoCloseable {
    /** Reads keys with a linearizable read. */
    RangeResponse range(RangeRequest request) throws EtcdException;

    /** Reads one key. If the key does not exist, the result has an empty value and the mod revision 0. */
    default KeyValue get(ByteString key) throws EtcdException {
        return range(Requests.get(key)).getKvsList().stream().findFirst().orElse(KeyValue.getDefaultInstance());
    }

    default boolean exists(ByteString key) throws EtcdException {
        return range(Requests.get(key)).getKvsCount() > 0;
    }

    /**
     * Returns etcd's current revision. The revision comes from the response to a linearizable read of {@code key},
     * which can be any key that the gateway has permission to read.
     */
    default long revision(ByteString key) throws EtcdException {
        return range(Requests.get(key)).getHeader().getRevision();
    }

    TxnResponse txn(TxnRequest request) throws EtcdException;

    /**
     * Applies the operations in one {@linkplain #txn transaction} if the key has the given mod revision, and returns
     * whether it did. Revision 0 means that the key does not exist.
     */
    default boolean writeIf(ByteString key, long modRevision, RequestOp... operations) throws EtcdException {
        TxnRequest.Builder request = TxnRequest.newBuilder().addCompare(Requests.hasModRevision(key, modRevision));
        return txn(request.addAllSuccess(List.of(operations)).build()).getSucceeded();
    }

    /** Compacts the key history, discarding values that were superseded before the given revision. */
    void compact(long revision) throws EtcdException;

    /**
     * Returns whether etcd has refused a write for lack of space, and has stored none since. A running gateway writes
     * its membership record every few seconds, which keeps the result current. Never blocks.
     */
    default boolean isFull() {
        return false;
    }

    /** Grants a lease with the given TTL and returns the lease's id. When the lease expires, its keys are deleted. */
    long grant(long seconds) throws EtcdException;

    /**
     * Sends a keepalive for a lease. Returns the new TTL in seconds, or 0 or less if the lease no longer exists, for
     * which etcd 3.4.23 reports no error.
     */
    long keepAlive(long lease) throws EtcdException;

    /** Revokes a lease, which deletes its keys. */
    void revoke(long lease) throws EtcdException;

    /**
     * Watches all keys with a prefix. Events are delivered in revision order and without gaps. If the etcd member that
     * serves the watch fails, the watch resumes automatically on another member.
     *
     * @param from the first revision to deliver
     * @return a handle; closing the handle cancels the watch
     */
    WatchHandle watch(ByteString prefix, long from, Listener listener);

    /** A handle to a watch, which runs until the handle is closed. */
    interface WatchHandle extends AutoCloseable {
        @Override
        void close();
    }

    /** Receives the events of a watch. Calls are serialized and may block. */
    interface Listener {
        /** @param events the events in revision order; an event may be delivered twice */
        void changed(List<Event> events);

        /** Called several times per second with a revision up to which all events have been delivered. */
        default void progressed(long revision) {}

        /**
         * Called whenever the watch has connected to an etcd member, before that member's first event.
         *
         * @throws EtcdException to make the watch connect again
         */
        default void connected() throws EtcdException {}

        /**
         * Called when the watch has stopped because it cannot deliver the events before the given revision. They were
         * compacted, or there are too many to replay.
         */
        void compacted(long revision);

        /**
         * Called when the watch has stopped because etcd was rolled back to the given revision, for example by a
         * restore.
         */
        void rolledBack(long revision);
    }

    @Override
    void close();
}
