package io.rollcall.bench;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.util.HashSet;
import java.util.Set;

/** Broadcasts messages to a set of streams. */
final class FanOut {
    private final Set<ServerCall<byte[], byte[]>> streams = new HashSet<>();

    /** Adds a stream. It is removed when the client cancels it or the connection closes. */
    synchronized ServerCall.Listener<byte[]> add(ServerCall<byte[], byte[]> stream) {
        stream.sendHeaders(new Metadata());
        stream.request(1);
        streams.add(stream);
        return new ServerCall.Listener<>() {
            @Override
            public void onCancel() {
                remove(stream);
            }
        };
    }

    private synchronized void remove(ServerCall<byte[], byte[]> stream) {
        streams.remove(stream);
    }

    /** Sends a message to every stream. This method is synchronized because {@code ServerCall} is not thread-safe. */
    synchronized void send(byte[] message) {
        for (ServerCall<byte[], byte[]> stream : streams) {
            stream.sendMessage(message);
        }
    }
}
