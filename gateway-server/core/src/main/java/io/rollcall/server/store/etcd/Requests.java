package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.rollcall.etcd.Compare;
import io.rollcall.etcd.DeleteRangeRequest;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.PutRequest;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.RangeResponse;
import io.rollcall.etcd.RequestOp;
import io.rollcall.etcd.TxnResponse;
import java.util.function.Predicate;

/** Builds the parts of etcd requests, and retries requests. */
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

    /** Returns an interceptor that adds a header to every request. */
    static ClientInterceptor header(String name, String value) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    interface Call<T, E extends Exception> {
        T run() throws EtcdException, E;
    }

    /** Repeats a call without a delay while it fails with a retryable error, and rethrows the last error. */
    static <T, E extends Exception> T retry(int maxAttempts, Predicate<EtcdException> isRetryable, Call<T, E> call)
            throws EtcdException, E {
        for (int attempt = 1; ; attempt++) {
            try {
                return call.run();
            } catch (EtcdException e) {
                if (attempt == maxAttempts || !isRetryable.test(e)) {
                    throw e;
                }
            }
        }
    }

    /** Returns what a {@link #read} in a transaction has found, in the same form as {@link Etcd#get}. */
    static KeyValue result(TxnResponse response, int index) {
        RangeResponse found = response.getResponses(index).getResponseRange();
        return found.getKvsCount() == 0 ? KeyValue.getDefaultInstance() : found.getKvs(0);
    }
}
