package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.Compare;
import io.rollcall.etcd.DeleteRangeRequest;
import io.rollcall.etcd.PutRequest;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.RequestOp;

/** Builds parts of requests to etcd. */
final class Requests {
    private Requests() {}

    static RangeRequest get(ByteString key) {
        return RangeRequest.newBuilder().setKey(key).build();
    }

    /** All keys with a prefix. */
    static RangeRequest.Builder all(ByteString prefix) {
        return RangeRequest.newBuilder().setKey(prefix).setRangeEnd(end(prefix));
    }

    /** Returns the first key after those with a prefix, which does not end with the byte 255. */
    static ByteString end(ByteString prefix) {
        byte[] end = prefix.toByteArray();
        end[end.length - 1]++;
        return ByteString.copyFrom(end);
    }

    static boolean isWithin(ByteString prefix, ByteString key) {
        return key.startsWith(prefix);
    }

    /** @param lease with which the key ends; 0: none */
    static RequestOp put(ByteString key, ByteString value, long lease) {
        return RequestOp.newBuilder()
                .setRequestPut(
                        PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
                .build();
    }

    static RequestOp delete(ByteString key) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
                .build();
    }

    static RequestOp read(ByteString key) {
        return RequestOp.newBuilder().setRequestRange(get(key)).build();
    }

    static Compare isThere(ByteString key) {
        return isAt(key, 0).toBuilder().setResult(Compare.CompareResult.GREATER).build();
    }

    /** The key was last changed at that revision; 0: it is not there. */
    static Compare isAt(ByteString key, long revision) {
        return Compare.newBuilder()
                .setTarget(Compare.CompareTarget.MOD)
                .setKey(key)
                .setModRevision(revision)
                .build();
    }
}
