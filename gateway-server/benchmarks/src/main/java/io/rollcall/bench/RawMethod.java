package io.rollcall.bench;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.MethodType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/**
 * Creates gRPC method descriptors for raw byte messages, so that neither client nor server spends time on
 * serialization.
 */
final class RawMethod {
    /** Passes message bytes through unchanged. */
    static final Marshaller<byte[]> BYTES = new Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
            return new DrainableBytes(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    };

    /** A marshaller that returns only the length of a reply, without reading its content. */
    static final Marshaller<Integer> LENGTH = new Marshaller<>() {
        @Override
        public InputStream stream(Integer value) {
            throw new UnsupportedOperationException("this marshaller can only parse replies");
        }

        @Override
        public Integer parse(InputStream stream) {
            try {
                return stream.available();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    };

    private RawMethod() {}

    /** An input stream that gRPC can copy in a single write. The gateway sends its cached replies in the same way. */
    private static final class DrainableBytes extends ByteArrayInputStream implements Drainable, KnownLength {
        DrainableBytes(byte[] bytes) {
            super(bytes);
        }

        @Override
        public synchronized int drainTo(OutputStream target) throws IOException {
            return (int) transferTo(target);
        }
    }

    static boolean isStreaming(String name) {
        return name.endsWith("KeepAlive") || name.contains("/Watch");
    }

    static <R> MethodDescriptor<byte[], R> of(String name, Marshaller<R> replies) {
        return MethodDescriptor.newBuilder(BYTES, replies)
                .setType(isStreaming(name) ? MethodType.BIDI_STREAMING : MethodType.UNARY)
                .setFullMethodName(name)
                .build();
    }
}
