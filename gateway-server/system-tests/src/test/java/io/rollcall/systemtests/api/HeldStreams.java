package io.rollcall.systemtests.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.systemtests.harness.RawHttp2;
import io.rollcall.systemtests.harness.RunningGateway;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Map.Entry;
import java.util.Set;
import java.util.TreeMap;

/**
 * Opens many gRPC streams with one client's credentials and keeps them open. Each connection carries up to
 * {@value #STREAMS_PER_CONNECTION} streams. By default, the client advertises an initial flow-control window of 0 (RFC
 * 9113 §6.9.2), so the gateway cannot send replies. Not thread-safe.
 */
final class HeldStreams implements AutoCloseable {
    static final int STREAMS_PER_CONNECTION = 100;

    private static final int INITIAL_WINDOW_SIZE = 4;
    private static final int FRAME_BYTES = 16_384;
    private static final int WINDOW_BYTES = 65_535;
    private static final int NO_WINDOW = 0;
    private static final int PREFIX_BYTES = 5;
    private static final int FRAME_HEADER_BYTES = 9;
    private static final int UNKNOWN_FRAME = 0x7f;

    private final RunningGateway gateway;
    private final DevCredentials credentials;
    private final List<Connection> connections = new ArrayList<>();
    private final Map<String, Integer> closeReasons = new TreeMap<>();
    private int opened;

    HeldStreams(RunningGateway gateway, DevCredentials credentials) {
        this.gateway = gateway;
        this.credentials = credentials;
    }

    /** A connection with its open streams and its HPACK decoder. */
    private static final class Connection {
        private final RawHttp2 wire;
        private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);
        private final Set<Integer> open = new HashSet<>();
        private int streamCount;
        private int pendingAcks;
        private String lastReason = "";
        private boolean isClosed;

        Connection(RawHttp2 wire) {
            this.wire = wire;
        }
    }

    /** The request that opens a stream, and the flow-control window that the client advertises. */
    record StreamSpec(String method, Map<String, String> headers, byte[] message, boolean halfClose, int window) {
        /** Returns a spec that sends one request and half-closes the stream. The flow-control window is 0. */
        static StreamSpec halfClosed(String method, Map<String, String> headers, byte[] message) {
            return new StreamSpec(method, headers, message, true, NO_WINDOW);
        }

        /** Returns a spec that sends one request without half-closing the stream. The flow-control window is 0. */
        static StreamSpec leftOpen(String method, Map<String, String> headers, byte[] message) {
            return new StreamSpec(method, headers, message, false, NO_WINDOW);
        }

        /**
         * Returns a copy of this spec that advertises a flow-control window of {@code bytes}. The client never extends
         * the window.
         */
        StreamSpec withWindow(int bytes) {
            return new StreamSpec(method, headers, message, halfClose, bytes);
        }
    }

    /** Opens {@code count} more streams, and returns once the gateway has received all of them. */
    void open(StreamSpec spec, int count) throws Exception {
        byte[] headers = RawHttp2.call(spec.method(), spec.headers());
        byte[] message = ByteBuffer.allocate(PREFIX_BYTES + spec.message().length)
                .put((byte) 0)
                .putInt(spec.message().length)
                .put(spec.message())
                .array();
        for (int left = count; left > 0; ) {
            Connection connection = connection(spec.window());
            int batchSize = Math.min(left, STREAMS_PER_CONNECTION - connection.streamCount);
            for (int i = 0; i < batchSize; i++) {
                int stream = 2 * connection.streamCount++ + 1;
                connection.open.add(stream);
                connection.wire.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, stream, headers);
                sendData(connection, stream, message, spec.halfClose());
            }
            opened += batchSize;
            left -= batchSize;
            drain(connection);
        }
    }

    /**
     * Sends a message as DATA frames, without exceeding HTTP/2's default frame size or connection window (RFC 9113
     * §4.2, §6.9.2).
     */
    private void sendData(Connection connection, int stream, byte[] message, boolean halfClose)
            throws IOException, Http2Exception {
        for (int from = 0; from < message.length; from += FRAME_BYTES) {
            int to = Math.min(message.length, from + FRAME_BYTES);
            int flags = halfClose && to == message.length ? RawHttp2.END_STREAM : 0;
            connection.wire.frame(RawHttp2.DATA, flags, stream, Arrays.copyOfRange(message, from, to));
        }
        if (message.length * STREAMS_PER_CONNECTION > WINDOW_BYTES) {
            drain(connection);
        }
    }

    /**
     * Opens a stream and sends parts of a request that never ends. Each part shares a full TLS record with a frame of
     * an unknown type, which the gateway ignores (RFC 9113 §5.5).
     */
    void openIncomplete(int parts, int partBytes) throws Exception {
        Connection connection = connection(NO_WINDOW);
        int stream = 2 * connection.streamCount++ + 1;
        connection.open.add(stream);
        byte[] headers = RawHttp2.call("GatewayService/RegisterNode", Map.ofEntries(bearer(credentials)));
        connection
                .wire
                .frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, stream, headers)
                .frame(
                        RawHttp2.DATA,
                        0,
                        stream,
                        ByteBuffer.allocate(PREFIX_BYTES).putInt(1, 65_000).array());
        ByteBuffer record = ByteBuffer.allocate(16_000 + 2 * FRAME_HEADER_BYTES);
        record.putInt(partBytes << 8 | RawHttp2.DATA).put((byte) 0).putInt(stream);
        record.putInt(FRAME_HEADER_BYTES + partBytes, (16_000 - partBytes) << 8 | UNKNOWN_FRAME);
        for (int part = 0; part < parts; part++) {
            connection.wire.raw(record.array());
        }
        drain(connection);
    }

    /** Sends the given messages on every open stream. */
    void sendOnAll(byte[] messages) throws IOException, Http2Exception {
        for (Connection connection : connections) {
            for (int stream : connection.open) {
                connection.wire.frame(RawHttp2.DATA, 0, stream, messages);
            }
            drain(connection);
        }
    }

    private Connection connection(int window) throws Exception {
        Connection newest = Iterables.getLast(connections, null);
        boolean hasRoom = newest != null && !newest.isClosed && newest.streamCount < STREAMS_PER_CONNECTION;
        return hasRoom ? newest : connect(window);
    }

    private Connection connect(int window) throws Exception {
        Connection connection = new Connection(new RawHttp2(gateway, credentials));
        byte[] settings = ByteBuffer.allocate(6)
                .putShort((short) INITIAL_WINDOW_SIZE)
                .putInt(window)
                .array();
        connection
                .wire
                .raw(RawHttp2.PREFACE)
                .frame(RawHttp2.SETTINGS, 0, 0, settings)
                .flush();
        connection.pendingAcks++;
        connections.add(connection);
        return connection;
    }

    /** Closes the newest connection if it has no stream, because the gateway may have refused it. */
    void dropIdleConnection() throws IOException {
        if (connections.getLast().open.isEmpty()) {
            connections.removeLast().wire.close();
        }
    }

    /** Reads all pending frames on all connections. */
    void drain() throws IOException, Http2Exception {
        for (Connection connection : connections) {
            drain(connection);
        }
    }

    private void drain(Connection connection) throws IOException, Http2Exception {
        if (connection.isClosed) {
            return;
        }
        // Send an empty SETTINGS frame and read until its ACK arrives. A PING would serve the same purpose, but the
        // gateway limits how often a client may ping.
        connection.wire.frame(RawHttp2.SETTINGS, 0, 0, new byte[0]).flush();
        for (connection.pendingAcks++; connection.pendingAcks > 0; ) {
            RawHttp2.Frame frame = connection.wire.read();
            if (frame.type() == RawHttp2.SETTINGS && (frame.flags() & RawHttp2.ACK) != 0) {
                connection.pendingAcks--;
            }
            if (frame.type() == RawHttp2.GO_AWAY) {
                assertWasRefused(connection, new String(frame.payload(), ISO_8859_1));
                connection.isClosed = true;
                return;
            }
            if (frame.type() == RawHttp2.HEADERS) {
                Http2Headers headers =
                        connection.decoder.decodeHeaders(frame.stream(), Unpooled.wrappedBuffer(frame.payload()));
                if ((frame.flags() & RawHttp2.END_STREAM) != 0 && connection.open.remove(frame.stream())) {
                    connection.lastReason = RawHttp2.codeAndReason(headers);
                    closeReasons.merge(connection.lastReason, 1, Integer::sum);
                }
            } else if (frame.type() == RawHttp2.RST_STREAM && connection.open.remove(frame.stream())) {
                closeReasons.merge("reset", 1, Integer::sum);
            }
        }
    }

    /**
     * If the memory budget has no room for a new connection, the gateway refuses each of its streams, and closes it
     * within two seconds. Any other GOAWAY is a fault.
     */
    private static void assertWasRefused(Connection connection, String goAway) {
        assertThat(connection.wire.error()).as("GOAWAY %s", goAway).isEqualTo(Http2Error.NO_ERROR);
        assertThat(connection.open).as("the open streams at GOAWAY %s", goAway).isEmpty();
        assertThat(connection.lastReason).isEqualTo("RESOURCE_EXHAUSTED MEMORY_BUDGET_EXHAUSTED");
    }

    /** Returns the total number of streams that were opened. */
    int opened() {
        return opened;
    }

    /** Returns the number of streams that the gateway has not closed. */
    int stillOpen() {
        return connections.stream()
                .mapToInt(connection -> connection.open.size())
                .sum();
    }

    /** Returns how many streams the gateway has closed, grouped by status code and error reason. */
    Map<String, Integer> closeReasons() {
        return closeReasons;
    }

    static Entry<String, String> bearer(DevCredentials credentials) {
        return Map.entry("authorization", "Bearer " + credentials.token());
    }

    @Override
    public void close() throws IOException {
        for (Connection connection : connections) {
            connection.wire.close();
        }
    }
}
