package io.rollcall.systemtests.harness;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.rollcall.systemtests.harness.ServedMethods.ServedMethod;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A call to an arbitrary gRPC method. It collects the replies, status and trailers as text that tests can search. */
public final class AnyCall extends ClientCall.Listener<byte[]> {
    public static final MethodDescriptor.Marshaller<byte[]> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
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

    private final ClientCall<byte[], byte[]> call;
    private final StringBuffer received = new StringBuffer();
    private final CompletableFuture<Status> closed = new CompletableFuture<>();

    private AnyCall(ClientCall<byte[], byte[]> call) {
        this.call = call;
    }

    /** Starts a call and sends one request. If the method is client-streaming, the request stream is left open. */
    public static AnyCall start(Channel channel, ServedMethod method, Message request) {
        boolean isStreaming = method.descriptor().isClientStreaming();
        MethodDescriptor.MethodType type = method.isStream()
                ? isStreaming
                        ? MethodDescriptor.MethodType.BIDI_STREAMING
                        : MethodDescriptor.MethodType.SERVER_STREAMING
                : MethodDescriptor.MethodType.UNARY;
        AnyCall any = new AnyCall(channel.newCall(
                MethodDescriptor.newBuilder(BYTES, BYTES)
                        .setType(type)
                        .setFullMethodName(method.fullName())
                        .build(),
                CallOptions.DEFAULT.withDeadlineAfter(JvmSetup.TIMEOUT)));
        any.call.start(any, new Metadata());
        any.call.request(Integer.MAX_VALUE);
        any.call.sendMessage(request.toByteArray());
        if (!isStreaming) {
            any.call.halfClose();
        }
        return any;
    }

    @Override
    public void onMessage(byte[] message) {
        received.append(new String(message, StandardCharsets.ISO_8859_1)).append('\n');
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        received.append(status).append(trailers);
        for (String key : trailers.keys()) {
            if (key.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
                byte[] value = trailers.get(Metadata.Key.of(key, Metadata.BINARY_BYTE_MARSHALLER));
                received.append(new String(value, StandardCharsets.ISO_8859_1));
            }
        }
        closed.complete(status);
    }

    /** Returns the text received so far, which is empty until the first reply arrives or the call closes. */
    public String received() {
        return received.toString();
    }

    /** Waits until the call closes, and returns its status code. */
    public Status.Code code() throws Exception {
        return closed.get().getCode();
    }

    /**
     * Waits up to the given time for the call to close, cancels it if it is still open, and returns everything
     * received.
     */
    public String collectFor(Duration time) throws Exception {
        try {
            closed.get(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            call.cancel("the test stopped waiting", null);
            closed.get();
        }
        return received.toString();
    }
}
