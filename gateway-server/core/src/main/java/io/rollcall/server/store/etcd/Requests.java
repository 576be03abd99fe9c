package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.Compare;
import io.rollcall.etcd.DeleteRangeRequest;
import io.rollcall.etcd.PutRequest;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.RequestOp;

/** Factory methods for the parts of etcd requests. */
public final class Requests {
    private Requests() {}

    public static RangeRequest get(ByteString key) {
        return RangeRequest.newBuilder().setKey(key).build();
    }

    /** Returns a request for all keys with a prefix. */
    public static RangeRequest.Builder all(ByteString prefix) {
        return RangeRequest.newBuilder().setKey(prefix).setRangeEnd(rangeEnd(prefix));
    }

    /** Returns the exclusive end of the key range that covers a prefix. The prefix must not end with the byte 255. */
    static ByteString rangeEnd(ByteString prefix) {
        byte[] end = prefix.toByteArray();
        end[end.length - 1]++;
        return ByteString.copyFrom(end);
    }

    /** @param lease the lease to attach the key to, or 0 for none */
    public static RequestOp put(ByteString key, ByteString value, long lease) {
        return RequestOp.newBuilder()
                .setRequestPut(
                        PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
                .build();
    }

    public static RequestOp delete(ByteString key) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
                .build();
    }

    /** Returns an operation that deletes all keys with a prefix. */
    static RequestOp deleteAll(ByteString prefix) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(
                        DeleteRangeRequest.newBuilder().setKey(prefix).setRangeEnd(rangeEnd(prefix)))
                .build();
    }

    static RequestOp read(ByteString key) {
        return RequestOp.newBuilder().setRequestRange(get(key)).build();
    }

    static Compare exists(ByteString key) {
        return hasModRevision(key, 0).toBuilder()
                .setResult(Compare.CompareResult.GREATER)
                .build();
    }

    /**
     * Returns a comparison that holds if the key has the given mod revision. Revision 0 means that the key does not
     * exist.
     */
    public static Compare hasModRevision(ByteString key, long revision) {
        return Compare.newBuilder()
                .setTarget(Compare.CompareTarget.MOD)
                .setKey(key)
                .setModRevision(revision)
                .build();
    }
}
