package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.netty.handler.codec.http2.Http2Error;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.RawHttp2;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetStatsRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests HTTP/2 attacks on an authenticated connection. The gateway must close the connection or refuse the stream.
 * After each attack, the gateway must still serve other clients and must not have logged an internal error.
 */
@Timeout(120)
@Tag("e2e")
class HostileHttp2IT {
    private static final String STATS = "rollcall.v1.GatewayService/GetStats";
    private static final int FLOOD_SIZE = 20_000;

    /** The attacks share a namespace, and must not use up the read rate that the next test's control needs. */
    @RegisterExtension
    static final GatewayExtension EXTENSION = GatewayExtension.with("--quota-read-rate=1000000");

    private static InProcessGateway gateway;
    private static MemberChannel bystander;

    @BeforeAll
    static void start() throws Exception {
        gateway = EXTENSION.gateway();
        DevCredentials other = gateway.certs().namespace("beta").node(1);
        bystander = new MemberChannel(gateway, other.credential(), other.token());
    }

    @AfterAll
    static void stop() throws Exception {
        bystander.close();
    }

    @AfterEach
    void assertBystanderUnaffected() {
        var stats = GatewayServiceGrpc.newBlockingStub(bystander.channel())
                .withDeadlineAfter(JvmSetup.TIMEOUT)
                .getStats(GetStatsRequest.getDefaultInstance());
        assertThat(stats.getTotalNodes()).isZero();
        assertThat(gateway.log()).noneMatch(line -> line.contains("Incident ") || line.startsWith("\tat "));
    }

    private static RawHttp2 connect() throws Exception {
        return new RawHttp2(gateway, gateway.certs().namespace("alpha").node(1)).begin();
    }

    private static Map<String, String> token() {
        return Map.of(
                "authorization",
                "Bearer " + gateway.certs().namespace("alpha").node(1).token());
    }

    /** An attack that writes frames to a connection until all frames are sent or the gateway closes the connection. */
    private interface Attack {
        void run(RawHttp2 connection) throws IOException;
    }

    private static void runUntilDisconnected(RawHttp2 connection, Attack attack) throws IOException {
        try {
            attack.run(connection);
        } catch (SocketException | SSLException disconnected) {
            assertThat(disconnected).isNotNull(); // The gateway closed the connection during the attack.
        }
    }

    /** Runs the Rapid Reset attack (CVE-2023-44487), in which the client opens streams and cancels them immediately. */
    @Test
    void rapidReset_closesTheConnection() throws Exception {
        try (RawHttp2 connection = connect()) {
            cancelCalls(connection, 1, 500);
            assertThat(call(connection, 1_001, RawHttp2.call(STATS, token()))).isEqualTo("OK");
            // One more would be enough, unless a new window has begun.
            runUntilDisconnected(connection, attacker -> cancelCalls(attacker, 1_003, 501));
            assertClosedDuringFlood(connection, Http2Error.ENHANCE_YOUR_CALM);
        }
    }

    private static void cancelCalls(RawHttp2 connection, int firstStream, int count) throws IOException {
        byte[] call = RawHttp2.call(STATS, token());
        byte[] cancel = {0, 0, 0, 8};
        for (int stream = firstStream; stream < firstStream + 2 * count; stream += 2) {
            connection
                    .frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, stream, call)
                    .frame(RawHttp2.RST_STREAM, 0, stream, cancel)
                    .flush();
        }
    }

    /**
     * Variants of the MadeYouReset attack (CVE-2025-8671). The server limits how many streams a client may reset. To
     * bypass that limit, the client sends invalid frames that make the server reset each stream instead.
     */
    enum MadeYouReset {
        ZERO_WINDOW_INCREMENT(RawHttp2.WINDOW_UPDATE, 0, new byte[4]),
        WINDOW_OVERFLOW(RawHttp2.WINDOW_UPDATE, 0, new byte[] {127, -1, -1, -1}),
        TRUNCATED_PRIORITY(RawHttp2.PRIORITY, 0, new byte[4]),
        DATA_AFTER_END_STREAM(RawHttp2.DATA, RawHttp2.END_STREAM, new byte[1]),
        HEADERS_AFTER_END_STREAM(RawHttp2.HEADERS, RawHttp2.END_STREAM | RawHttp2.END_HEADERS, new byte[0]);

        private final int type;
        private final int flags;
        private final byte[] payload;

        MadeYouReset(int type, int flags, byte[] payload) {
            this.type = type;
            this.flags = flags;
            this.payload = payload;
        }
    }

    @ParameterizedTest
    @EnumSource
    void provokedServerResets_closeTheConnection(MadeYouReset variant) throws Exception {
        byte[] call = RawHttp2.call(STATS, token());
        boolean isAfterEndStream = (variant.flags & RawHttp2.END_STREAM) != 0;
        int flags = RawHttp2.END_HEADERS | (isAfterEndStream ? RawHttp2.END_STREAM : 0);
        try (RawHttp2 connection = connect()) {
            // A flood of valid calls also provokes resets, by exceeding the stream limit. So check first that this
            // frame alone resets its stream.
            connection.frame(RawHttp2.HEADERS, flags, 1, call);
            connection.frame(variant.type, variant.flags, 1, variant.payload).flush();
            RawHttp2.Frame reply = connection.read();
            while (connection.error() == null) {
                reply = connection.read();
            }
            assertThat(reply.type()).isEqualTo(RawHttp2.RST_STREAM);
            assertThat(connection.error()).isNotIn(Http2Error.NO_ERROR, Http2Error.REFUSED_STREAM);

            runUntilDisconnected(connection, attacker -> {
                for (int stream = 3; stream < 2 * FLOOD_SIZE; stream += 2) {
                    attacker.frame(RawHttp2.HEADERS, flags, stream, call)
                            .frame(variant.type, variant.flags, stream, variant.payload)
                            .flush();
                }
            });
            assertClosedDuringFlood(connection, Http2Error.ENHANCE_YOUR_CALM);
        }
    }

    /**
     * Returns frames that the gateway only has to read and discard. The gateway may either tolerate a flood of these
     * frames or close the connection.
     */
    static Stream<Arguments> noOpFrames() {
        return Stream.of(
                Arguments.of("PRIORITY frames for idle streams", RawHttp2.PRIORITY, 3, new byte[5]),
                Arguments.of("PRIORITY frames that depend on another idle stream", RawHttp2.PRIORITY, 5, new byte[] {
                    0, 0, 0, 3, 7
                }),
                Arguments.of("empty DATA frames", RawHttp2.DATA, 1, new byte[0]),
                Arguments.of("one-byte WINDOW_UPDATE frames", RawHttp2.WINDOW_UPDATE, 0, new byte[] {0, 0, 0, 1}),
                Arguments.of("unsolicited PING acknowledgments", RawHttp2.PING, -1, new byte[8]),
                Arguments.of("frames of an unknown type", 77, 0, new byte[8]));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("noOpFrames")
    @Tag("long")
    void aFloodOfNoOpFrames_doesNotAffectOtherClients(String label, int type, int stream, byte[] payload)
            throws Exception {
        byte[] call = RawHttp2.call(STATS, token());
        int flags = stream == -1 ? RawHttp2.ACK : 0;
        try (RawHttp2 connection = connect()) {
            runUntilDisconnected(connection, attacker -> {
                attacker.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1, call);
                for (int i = 0; i < 2 * FLOOD_SIZE; i++) {
                    boolean usesNewStream = type == RawHttp2.PRIORITY;
                    attacker.frame(type, flags, usesNewStream ? stream + 2 * i : Math.max(0, stream), payload);
                }
                attacker.frame(RawHttp2.DATA, RawHttp2.END_STREAM, 1, new byte[5])
                        .flush();
            });
            // gRPC's message decoder can fail on empty DATA frames, so status UNKNOWN is also acceptable after a flood
            // of DATA frames.
            String outcome = connection.awaitOutcome(1);
            assertThat(outcome)
                    .as(connection.received())
                    .isIn("OK", "disconnected", type == RawHttp2.DATA ? "UNKNOWN" : "OK");
        }
    }

    /**
     * Returns an HPACK bomb and several malformed header blocks. An HPACK bomb stores one large header in the dynamic
     * table, and then repeats the header many times using one-byte references (RFC 7541 §7.3).
     */
    static Stream<Arguments> headerBombs() throws IOException {
        ByteArrayOutputStream bomb = new ByteArrayOutputStream();
        bomb.write(RawHttp2.call(STATS, Map.of()));
        bomb.write(0x40); // Add a header named "x" with a 3,900-byte value to the dynamic table.
        bomb.write(new byte[] {1, 'x', 127, (byte) (3_900 - 127 & 127 | 128), (3_900 - 127) >> 7});
        bomb.write(new byte[3_900]);
        byte[] references = new byte[8_000];
        Arrays.fill(references, (byte) (0x80 | 62));
        bomb.write(references);
        return Stream.of(
                Arguments.of("a large header referenced 8,000 times", bomb.toByteArray()),
                Arguments.of("index 0", new byte[] {(byte) 0x80}),
                Arguments.of("an index outside the table", new byte[] {(byte) 0xFF, (byte) 0xFF, 0x7F}),
                Arguments.of("an unterminated index", new byte[] {-1, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1}),
                Arguments.of("a string longer than the frame", new byte[] {0, 127, -1, -1, -1, 7}),
                Arguments.of("a table size of 1 GiB", new byte[] {0x3F, -31, -1, -1, -1, 3}),
                Arguments.of("an invalid Huffman encoding", new byte[] {0, (byte) 0x84, -1, -1, -1, -1, 0}));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("headerBombs")
    void headerBombs_areRefused(String label, byte[] block) throws Exception {
        try (RawHttp2 connection = connect()) {
            runUntilDisconnected(
                    connection,
                    attacker -> attacker.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS | RawHttp2.END_STREAM, 1, block)
                            .flush());
            assertThat(connection.awaitOutcome(1)).isEqualTo("disconnected");
            boolean isWellFormed = label.startsWith("a large header");
            assertThat(connection.error())
                    .isEqualTo(isWellFormed ? Http2Error.PROTOCOL_ERROR : Http2Error.COMPRESSION_ERROR);
        }
    }

    /**
     * Verifies that a connection cannot hold more than 100 incomplete requests, each of which occupies a stream.
     * Together with the per-namespace connection limit, this bounds the number of incomplete requests per tenant.
     */
    @Test
    void incompleteCallsOverTheStreamLimit_areRefused() throws Exception {
        byte[] call = RawHttp2.call(STATS, token());
        byte[] partialPrefix = {0, 0, 0, 0};
        int maxStreams = 100;
        try (RawHttp2 connection = connect()) {
            for (int i = 0; i < maxStreams; i++) {
                connection
                        .frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1 + 2 * i, call)
                        .frame(RawHttp2.DATA, 0, 1 + 2 * i, partialPrefix);
            }
            connection
                    .frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1 + 2 * maxStreams, call)
                    .flush();
            assertThat(connection.awaitOutcome(1 + 2 * maxStreams)).isEqualTo("reset");
            assertThat(connection.error()).isEqualTo(Http2Error.REFUSED_STREAM);

            int lastAdmitted = 2 * maxStreams - 1;
            connection
                    .frame(RawHttp2.DATA, RawHttp2.END_STREAM, lastAdmitted, new byte[1])
                    .flush();
            assertThat(connection.awaitOutcome(lastAdmitted)).isEqualTo("OK");
        }
    }

    /**
     * Runs the CONTINUATION flood attack (CVE-2024-27316), in which the client sends a header block that never ends.
     */
    @Test
    void aContinuationFlood_closesTheConnection() throws Exception {
        assertContinuationFloodIsStopped(
                RawHttp2.call(STATS, Map.of("x-more", "x".repeat(8_000))), Http2Error.PROTOCOL_ERROR);
    }

    @Test
    void anEmptyContinuationFlood_closesTheConnection() throws Exception {
        assertContinuationFloodIsStopped(new byte[0], Http2Error.ENHANCE_YOUR_CALM);
    }

    private static void assertContinuationFloodIsStopped(byte[] fragment, Http2Error reason) throws Exception {
        byte[] call = RawHttp2.call(STATS, Map.of());
        try (RawHttp2 connection = connect()) {
            runUntilDisconnected(connection, attacker -> {
                attacker.frame(RawHttp2.HEADERS, 0, 1, call);
                for (int i = 0; i < FLOOD_SIZE; i++) {
                    attacker.frame(RawHttp2.CONTINUATION, 0, 1, fragment).flush();
                }
            });
            assertClosedDuringFlood(connection, reason);
        }
    }

    @Test
    void aPingFlood_closesTheConnection() throws Exception {
        byte[] ping = new byte[8];
        try (RawHttp2 connection = connect()) {
            runUntilDisconnected(connection, attacker -> {
                for (int i = 0; i < FLOOD_SIZE; i++) {
                    attacker.frame(RawHttp2.PING, 0, 0, ping).flush();
                }
            });
            assertClosedDuringFlood(connection, Http2Error.ENHANCE_YOUR_CALM);
        }
    }

    /**
     * The client sends SETTINGS frames but never reads the acknowledgments. The gateway must close the connection
     * rather than queue acknowledgments without limit.
     */
    @Test
    @Tag("long")
    void aSettingsFlood_closesTheConnection() throws Exception {
        ByteBuffer settingsFrames = ByteBuffer.allocate(9_000);
        while (settingsFrames.hasRemaining()) {
            settingsFrames.put(new byte[] {0, 0, 0, RawHttp2.SETTINGS, 0, 0, 0, 0, 0});
        }
        try (RawHttp2 connection = connect()) {
            runUntilDisconnected(connection, attacker -> {
                // The flood must exceed the sockets' buffers by far. If it fitted, this test would start to read the
                // acknowledgments before the gateway had queued enough of them.
                for (int i = 0; i < 10_000; i++) {
                    attacker.raw(settingsFrames.array());
                }
                attacker.flush();
            });
            assertClosedDuringFlood(connection, Http2Error.ENHANCE_YOUR_CALM);
        }
    }

    @Test
    void headersThatAreTooLarge_areRefused() throws Exception {
        try (RawHttp2 connection = connect()) {
            assertThat(call(connection, 1, paddedHeaders(6_000))).isEqualTo("OK");
            assertThat(call(connection, 3, paddedHeaders(8_192))).isEqualTo("HTTP 431");
        }
    }

    private static byte[] paddedHeaders(int bytes) {
        return RawHttp2.call(
                STATS, Map.of("authorization", token().get("authorization"), "x-large", "x".repeat(bytes)));
    }

    @Test
    void aMessage_mayHave64KiB() {
        var stub = GatewayServiceGrpc.newBlockingStub(bystander.channel());
        assertThat(stub.getStats(requestOfSize(65_536)).getTotalNodes()).isZero();
        assertThatThrownBy(() -> stub.getStats(requestOfSize(65_537)))
                .hasMessageContainingAll("RESOURCE_EXHAUSTED", "65536");
    }

    private static GetStatsRequest requestOfSize(int bytes) {
        int tagAndLengthBytes = 5;
        var padding = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.copyFrom(new byte[bytes - tagAndLengthBytes]))
                .build();
        return GetStatsRequest.newBuilder()
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(100, padding).build())
                .build();
    }

    @Test
    void anOversizedMessage_isRefusedBeforeItsBodyArrives() throws Exception {
        byte[] call = RawHttp2.call(STATS, token());
        byte[] gigabyte = ByteBuffer.allocate(5).put((byte) 0).putInt(1 << 30).array();
        try (RawHttp2 connection = connect()) {
            connection
                    .frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1, call)
                    .frame(RawHttp2.DATA, 0, 1, gigabyte)
                    .flush();
            assertThat(connection.awaitOutcome(1)).startsWith("RESOURCE_EXHAUSTED");
            assertThat(connection.received()).contains("65536");
            assertThat(call(connection, 3, call)).isEqualTo("OK");
        }
    }

    /**
     * Verifies that a per-namespace quota bounds the total memory used by partially received messages. The maximum
     * message size does not bound that total, because a client can start many messages that are each below the maximum.
     */
    @Test
    void incompleteRequests_areLimitedPerNamespace(@TempDir Path testDir) throws Exception {
        try (InProcessGateway small = InProcessGateway.start(testDir, "--quota-connections", "1000")) {
            DevCredentials credentials = small.certs().namespace("alpha").node(1);
            try (RawHttp2 first = new RawHttp2(small, credentials).begin();
                    RawHttp2 second = new RawHttp2(small, credentials).begin();
                    RawHttp2 third = new RawHttp2(small, credentials).begin();
                    RawHttp2 oneTooMany = new RawHttp2(small, credentials).begin()) {
                // The buffer of 6.4 MiB holds this many partial requests, which need several connections.
                for (int i = 0; i < 223; i++) {
                    RawHttp2 held = List.of(first, second, third).get(i % 3);
                    String method = i % 2 == 0 ? "Heartbeat" : "KeepAlive";
                    sendPartialRequest(held, 2 * i + 1, "rollcall.v1.GatewayService/" + method, credentials);
                }
                first.awaitPong();
                second.awaitPong();
                third.awaitPong();
                sendPartialRequest(oneTooMany, 1, "rollcall.v1.GatewayService/Heartbeat", credentials);
                assertThat(oneTooMany.awaitOutcome(1)).isEqualTo("RESOURCE_EXHAUSTED REQUEST_BUFFER_FULL");
            }
            // Closing the connections must release their share of the buffer, so that the gateway can buffer
            // and parse a new request.
            await().untilAsserted(() -> {
                try (RawHttp2 later = new RawHttp2(small, credentials).begin()) {
                    sendPartialRequest(later, 1, "rollcall.v1.GatewayService/Heartbeat", credentials);
                    later.frame(RawHttp2.DATA, RawHttp2.END_STREAM, 1, new byte[10_000])
                            .flush();
                    assertThat(later.awaitOutcome(1)).isEqualTo("INVALID_ARGUMENT BAD_MESSAGE");
                }
            });
        }
    }

    /** Starts a call and sends only the first 30,000 bytes of a 40,000-byte message. */
    private static void sendPartialRequest(RawHttp2 connection, int stream, String method, DevCredentials credentials)
            throws IOException {
        byte[] firstChunk =
                ByteBuffer.allocate(15_005).put((byte) 0).putInt(40_000).array();
        connection
                .frame(
                        RawHttp2.HEADERS,
                        RawHttp2.END_HEADERS,
                        stream,
                        RawHttp2.call(method, Map.of("authorization", "Bearer " + credentials.token())))
                .frame(RawHttp2.DATA, 0, stream, firstChunk)
                .frame(RawHttp2.DATA, 0, stream, new byte[15_000])
                .flush();
    }

    @Test
    void aMissingHttp2Preface_closesTheConnection() throws Exception {
        try (RawHttp2 connection =
                new RawHttp2(gateway, gateway.certs().namespace("alpha").node(1))) {
            connection.frame(77, 255, -1, new byte[9_000]).flush();
            connection.awaitDisconnect();
            assertThat(connection.error()).isEqualTo(Http2Error.PROTOCOL_ERROR);
        }
    }

    /**
     * Verifies that the gateway disconnects clients that stop sending. A client that stalls before its first SETTINGS
     * frame hits the handshake timeout, which is 10 s by default. A client that stalls in the middle of a header block
     * cannot answer keepalive pings, because HTTP/2 allows no other frame inside a header block. The gateway
     * disconnects that client when a ping times out.
     */
    @Test
    @Tag("long") // Waits 10 s for the keepalive ping, and 20 s for its timeout.
    void stalledClients_areDisconnected(@TempDir Path testDir) throws Exception {
        DevCredentials credentials = gateway.certs().namespace("alpha").node(1);
        byte[] partialClientHello = {22, 3, 1, 2, 0, 1};
        // The second gateway sends keepalive pings every 10 s, which is gRPC's minimum interval. Start that gateway
        // before opening the connections, so that they cannot time out while the gateway is starting.
        try (InProcessGateway pinging = InProcessGateway.start(testDir, "--keepalive-interval", "10s");
                Socket idle = new Socket("localhost", gateway.port());
                Socket slow = new Socket("localhost", gateway.port());
                RawHttp2 idleAfterTls = new RawHttp2(gateway, credentials);
                RawHttp2 halfPreface = new RawHttp2(gateway, credentials);
                RawHttp2 noSettings = new RawHttp2(gateway, credentials);
                RawHttp2 halfHeaders =
                        new RawHttp2(pinging, pinging.certs().namespace("alpha").node(1)).begin()) {
            long start = System.nanoTime();
            slow.getOutputStream().write(partialClientHello);
            halfPreface.raw(Arrays.copyOf(RawHttp2.PREFACE, 10)).flush();
            noSettings.raw(RawHttp2.PREFACE).flush();
            halfHeaders
                    .frame(RawHttp2.HEADERS, 0, 1, RawHttp2.call(STATS, Map.of()))
                    .flush();
            for (Socket socket : List.of(idle, slow)) {
                socket.setSoTimeout((int) JvmSetup.TIMEOUT.toMillis());
                assertThat(socket.getInputStream().read()).isEqualTo(-1);
            }
            idleAfterTls.awaitDisconnect();
            halfPreface.awaitDisconnect();
            noSettings.awaitDisconnect();
            halfHeaders.awaitDisconnect();
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofSeconds(25));
        }
    }

    /** Sends a complete call with an empty request, and returns its outcome. */
    private static String call(RawHttp2 connection, int stream, byte[] headers) throws IOException {
        connection.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, stream, headers);
        return connection
                .frame(RawHttp2.DATA, RawHttp2.END_STREAM, stream, new byte[5])
                .flush()
                .awaitOutcome(stream);
    }

    /** The GOAWAY frame can be lost, because closing a socket that has unread data resets the connection. */
    private static void assertClosedDuringFlood(RawHttp2 connection, Http2Error reason) throws IOException {
        assertThat(connection.awaitDisconnect())
                .as("the code of the GOAWAY frame")
                .isIn((int) reason.code(), -1);
    }
}
