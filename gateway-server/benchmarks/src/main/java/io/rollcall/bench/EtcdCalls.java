package io.rollcall.bench;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * A minimal etcd v3 client. Messages are encoded and decoded by hand, using the field numbers in etcd's
 * {@code rpc.proto} and {@code kv.proto}.
 */
final class EtcdCalls {
    private static final MethodDescriptor<byte[], byte[]> GRANT =
            RawMethod.of("etcdserverpb.Lease/LeaseGrant", RawMethod.BYTES);
    private static final MethodDescriptor<byte[], byte[]> PUT = RawMethod.of("etcdserverpb.KV/Put", RawMethod.BYTES);
    private static final MethodDescriptor<byte[], byte[]> WATCH =
            RawMethod.of("etcdserverpb.Watch/Watch", RawMethod.BYTES);

    private EtcdCalls() {}

    /** Writes the fields of a message. */
    private interface FieldWriter {
        void write(CodedOutputStream out) throws IOException;
    }

    static ListenableFuture<byte[]> grant(ManagedChannel channel, int ttlSeconds) {
        return call(channel, GRANT, message(out -> out.writeInt64(1, ttlSeconds)));
    }

    /** Returns an encoded LeaseKeepAlive request for the given lease ID. */
    static byte[] keepAlive(long lease) {
        return message(out -> out.writeInt64(1, lease));
    }

    /** Returns the lease ID from a LeaseGrant response. */
    static long leaseOf(byte[] granted) throws IOException {
        return int64Field(granted, 2)
                .orElseThrow(() -> new IOException("etcd's LeaseGrant response contains no lease ID"));
    }

    /** Returns whether a LeaseKeepAlive response has a positive TTL, which means that the lease still exists. */
    static boolean isRenewed(byte[] reply) throws IOException {
        return int64Field(reply, 3).orElse(0) > 0;
    }

    private static OptionalLong int64Field(byte[] message, int field) throws IOException {
        CodedInputStream fields = CodedInputStream.newInstance(message);
        for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == field) {
                return OptionalLong.of(fields.readInt64());
            }
            fields.skipField(tag);
        }
        return OptionalLong.empty();
    }

    /**
     * Writes a key with etcd's Put call.
     *
     * @param lease the lease to attach the key to, or 0 for none
     */
    static ListenableFuture<byte[]> put(ManagedChannel channel, String key, ByteString value, long lease) {
        return call(channel, PUT, message(out -> {
            out.writeString(1, key);
            out.writeBytes(2, value);
            out.writeInt64(3, lease);
        }));
    }

    /** Watches the keys from {@code first} (inclusive) to {@code end} (exclusive). */
    static void watch(ManagedChannel channel, String first, String end, StreamObserver<byte[]> watcher) {
        byte[] range = message(out -> {
            out.writeString(1, first);
            out.writeString(2, end);
        });
        ClientCalls.asyncBidiStreamingCall(channel.newCall(WATCH, CallOptions.DEFAULT), watcher)
                .onNext(message(out -> out.writeByteArray(1, range)));
    }

    /** Returns the new values of the changed keys in a watch response. */
    static List<ByteString> changedValues(byte[] message) throws IOException {
        List<ByteString> values = new ArrayList<>();
        for (ByteString event : RawMethod.fieldValues(ByteString.copyFrom(message), 11)) {
            for (ByteString keyValue : RawMethod.fieldValues(event, 2)) {
                values.addAll(RawMethod.fieldValues(keyValue, 5));
            }
        }
        return values;
    }

    private static ListenableFuture<byte[]> call(
            ManagedChannel channel, MethodDescriptor<byte[], byte[]> method, byte[] request) {
        return ClientCalls.futureUnaryCall(
                channel.newCall(method, CallOptions.DEFAULT.withExecutor(MoreExecutors.directExecutor())), request);
    }

    private static byte[] message(FieldWriter fields) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            fields.write(out);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("unexpected failure while writing to an in-memory buffer", e);
        }
        return bytes.toByteArray();
    }
}
