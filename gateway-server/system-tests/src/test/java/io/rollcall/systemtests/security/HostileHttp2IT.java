package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.Member;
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
 * Frames that a member's own client would never send, on a connection that the gateway has let in. It is cut off or
 * refused, and after each attack the gateway answers others as before, and has logged no defect.
 *
 * <p>Planted bugs: resets not counted; incomplete requests not counted; what gRPC tells of broken frames let into the log.
 */
@Timeout(120)
class HostileHttp2IT {
    private static final String STATS = "rollcall.v1.GatewayService/GetStats";
    private static final int MANY = 20_000;

    @RegisterExtension
    static final GatewayExtension EXTENSION = GatewayExtension.with();

    private static InProcessGateway gateway;
    private static MemberChannel bystander;

    @BeforeAll
    static void start() throws Exception {
        gateway = EXTENSION.gateway();
        Member other = gateway.certs().namespace("beta").node(1);
        bystander = new MemberChannel(gateway, other.credential(), other.token());
    }

    @AfterAll
    static void stop() throws Exception {
        bystander.close();
    }

    @AfterEach
    void othersAreAnsweredAsBefore() {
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

    /** Writes until done or cut off. */
    private interface Attack {
        void on(RawHttp2 connection) throws IOException;
    }

    private static void untilCutOff(RawHttp2 connection, Attack attack) throws IOException {
        try {
            attack.on(connection);
        } catch (SocketException | SSLException cutOff) {
            assertThat(cutOff).isNotNull(); // the gateway hung up while the attack went on
        }
    }

    /** CVE-2023-44487. */
    @Test
    void rapidReset_endsTheConnection() throws Exception {
        byte[] call = RawHttp2.call(STATS, token());
        byte[] cancel = {0, 0, 0, 8};
        try (RawHttp2 connection = connect()) {
            untilCutOff(connection, it -> {
                for (int stream = 1; stream < 2 * MANY; stream += 2) {
                    it.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, stream, call)
                            .frame(RawHttp2.RST_STREAM, 0, stream, cancel)
                            .flush();
                }
            });
            connection.awaitEnd();
        }
    }

    /** CVE-2025-8671: the client has the gateway reset its calls, one by one, so that nobody counts the client's. */
    enum MadeYouReset {
        A_WINDOW_OF_NOTHING(RawHttp2.WINDOW_UPDATE, 0, new byte[4]),
        A_WINDOW_BEYOND_ALL(RawHttp2.WINDOW_UPDATE, 0, new byte[] {127, -1, -1, -1}),
        A_PRIORITY_CUT_SHORT(RawHttp2.PRIORITY, 0, new byte[4]),
        DATA_AFTER_THE_END(RawHttp2.DATA, RawHttp2.END_STREAM, new byte[1]),
        HEADERS_AFTER_THE_END(RawHttp2.HEADERS, RawHttp2.END_STREAM | RawHttp2.END_HEADERS, new byte[0]);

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
    void resetsThatTheClientProvokes_endTheConnection(MadeYouReset how) throws Exception {
        byte[] call = RawHttp2.call(STATS, token());
        boolean isAfterTheEnd = (how.flags & RawHttp2.END_STREAM) != 0;
        int flags = RawHttp2.END_HEADERS | (isAfterTheEnd ? RawHttp2.END_STREAM : 0);
        try (RawHttp2 connection = connect()) {
            untilCutOff(connection, it -> {
                for (int stream = 1; stream < 2 * MANY; stream += 2) {
                    it.frame(RawHttp2.HEADERS, flags, stream, call)
                            .frame(how.type, how.flags, stream, how.payload)
                            .flush();
                }
            });
            connection.awaitEnd();
        }
    }

    /** What costs the gateway no more than reading it is answered or cut off, as it likes. */
    static Stream<Arguments> idleFrames() {
        return Stream.of(
                Arguments.of("priorities of streams that are not there", RawHttp2.PRIORITY, 3, new byte[5]),
                Arguments.of("priorities of each other", RawHttp2.PRIORITY, 5, new byte[] {0, 0, 0, 3, 7}),
                Arguments.of("data without content", RawHttp2.DATA, 1, new byte[0]),
                Arguments.of("windows a byte wider", RawHttp2.WINDOW_UPDATE, 0, new byte[] {0, 0, 0, 1}),
                Arguments.of("acknowledged pings that nobody sent", RawHttp2.PING, -1, new byte[8]),
                Arguments.of("frames that nobody knows", 77, 0, new byte[8]));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("idleFrames")
    void idleFramesWithoutEnd_costNobodyElseAnything(String what, int type, int stream, byte[] payload)
            throws Exception {
        byte[] call = RawHttp2.call(STATS, token());
        int flags = stream == -1 ? RawHttp2.ACK : 0;
        try (RawHttp2 connection = connect()) {
            untilCutOff(connection, it -> {
                it.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1, call);
                for (int i = 0; i < 2 * MANY; i++) {
                    boolean isAnother = type == RawHttp2.PRIORITY;
                    it.frame(type, flags, isAnother ? stream + 2 * i : Math.max(0, stream), payload);
                }
                it.frame(RawHttp2.DATA, RawHttp2.END_STREAM, 1, new byte[5]).flush();
            });
            // UNKNOWN: gRPC's own reader stumbles over data without content, and ends the call that brought it.
            String end = connection.endOf(1);
            assertThat(end).as(connection.said()).isIn("OK", "cut off", type == RawHttp2.DATA ? "UNKNOWN" : "OK");
        }
    }

    /**
     * Frames that only look small: what they say is kept in a table, and may be said again in one byte (RFC 7541 §7.3).
     */
    static Stream<Arguments> headerBombs() throws IOException {
        ByteArrayOutputStream bomb = new ByteArrayOutputStream();
        bomb.write(RawHttp2.call(STATS, Map.of()));
        bomb.write(0x40); // kept: a name of one letter, and a value of 3,900
        bomb.write(new byte[] {1, 'x', 127, (byte) (3_900 - 127 & 127 | 128), (3_900 - 127) >> 7});
        bomb.write(new byte[3_900]);
        byte[] again = new byte[8_000];
        Arrays.fill(again, (byte) (0x80 | 62));
        bomb.write(again);
        return Stream.of(
                Arguments.of("a header said 8,000 times in a byte each", bomb.toByteArray()),
                Arguments.of("a header of no index", new byte[] {(byte) 0x80}),
                Arguments.of("a header beyond the table", new byte[] {(byte) 0xFF, (byte) 0xFF, 0x7F}),
                Arguments.of("an index without end", new byte[] {-1, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1}),
                Arguments.of("a text longer than the frame", new byte[] {0, 127, -1, -1, -1, 7}),
                Arguments.of("a table of a gigabyte", new byte[] {0x3F, -31, -1, -1, -1, 3}),
                Arguments.of("letters that end nowhere", new byte[] {0, (byte) 0x84, -1, -1, -1, -1}));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("headerBombs")
    void headerBombs_areRefused(String what, byte[] block) throws Exception {
        try (RawHttp2 connection = connect()) {
            untilCutOff(
                    connection, it -> it.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS | RawHttp2.END_STREAM, 1, block)
                            .flush());
            assertThat(connection.endOf(1)).isIn("HTTP 431", "reset", "cut off");
        }
    }

    /** Slow ones each hold a call; a connection has a hundred, and its namespace so many connections. */
    @Test
    void callsBeyondTheLimit_thatNeverSayAllTheyHave_areRefused() throws Exception {
        byte[] call = RawHttp2.call(STATS, token());
        byte[] half = {0, 0, 0, 0};
        int most = 100;
        try (RawHttp2 connection = connect()) {
            for (int i = 0; i <= most; i++) {
                connection
                        .frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1 + 2 * i, call)
                        .frame(RawHttp2.DATA, 0, 1 + 2 * i, half);
            }
            connection.flush();
            assertThat(connection.endOf(1 + 2 * most)).isIn("reset", "cut off");
        }
    }

    /** CVE-2024-27316: a header block that never ends. */
    @Test
    void continuationsWithoutEnd_endTheConnection() throws Exception {
        continuations(RawHttp2.call(STATS, Map.of("x-more", "x".repeat(8_000))));
    }

    @Test
    void continuationsWithoutContent_endTheConnection() throws Exception {
        continuations(new byte[0]);
    }

    private static void continuations(byte[] more) throws Exception {
        byte[] call = RawHttp2.call(STATS, Map.of());
        try (RawHttp2 connection = connect()) {
            untilCutOff(connection, it -> {
                it.frame(RawHttp2.HEADERS, 0, 1, call);
                for (int i = 0; i < MANY; i++) {
                    it.frame(RawHttp2.CONTINUATION, 0, 1, more).flush();
                }
            });
            connection.awaitEnd();
        }
    }

    @Test
    void pingsWithoutEnd_endTheConnection() throws Exception {
        byte[] ping = new byte[8];
        try (RawHttp2 connection = connect()) {
            untilCutOff(connection, it -> {
                for (int i = 0; i < MANY; i++) {
                    it.frame(RawHttp2.PING, 0, 0, ping).flush();
                }
            });
            int enhanceYourCalm = 11;
            assertThat(connection.awaitEnd()).isIn(enhanceYourCalm, -1);
        }
    }

    /** The answers are not read: they must not pile up. */
    @Test
    void settingsWithoutEnd_endTheConnection() throws Exception {
        ByteBuffer thousand = ByteBuffer.allocate(9_000);
        while (thousand.hasRemaining()) {
            thousand.put(new byte[] {0, 0, 0, RawHttp2.SETTINGS, 0, 0, 0, 0, 0});
        }
        try (RawHttp2 connection = connect()) {
            untilCutOff(connection, it -> {
                for (int i = 0; i < 1_000; i++) {
                    it.raw(thousand.array());
                }
                it.flush();
            });
            connection.awaitEnd();
        }
    }

    @Test
    void headersThatAreTooLarge_areRefused() throws Exception {
        byte[] call = RawHttp2.call(STATS, Map.of("x-large", "x".repeat(12_000)));
        try (RawHttp2 connection = connect()) {
            connection.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1, call).flush();
            assertThat(firstAnswerOf(connection, 1)).isIn(RawHttp2.HEADERS, RawHttp2.RST_STREAM, RawHttp2.GO_AWAY);
        }
    }

    @Test
    void aMessageThatIsTooLarge_isRefused_beforeItIsThere() throws Exception {
        byte[] call = RawHttp2.call(STATS, token());
        byte[] gigabyte = ByteBuffer.allocate(5).put((byte) 0).putInt(1 << 30).array();
        try (RawHttp2 connection = connect()) {
            connection
                    .frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1, call)
                    .frame(RawHttp2.DATA, 0, 1, gigabyte)
                    .flush();
            assertThat(firstAnswerOf(connection, 1)).isIn(RawHttp2.HEADERS, RawHttp2.RST_STREAM);
        }
    }

    /** One message a call is within all limits, but not thousands whose rest never comes. */
    @Test
    void requestsThatNeverEnd_areBounded_inAllOfANamespace(@TempDir Path another) throws Exception {
        try (InProcessGateway small = InProcessGateway.start(another, "--quota-unread", "64KiB")) {
            Member member = small.certs().namespace("alpha").node(1);
            try (RawHttp2 unary = new RawHttp2(small, member).begin();
                    RawHttp2 stream = new RawHttp2(small, member).begin();
                    RawHttp2 oneTooMany = new RawHttp2(small, member).begin()) {
                halfSend(unary, "rollcall.v1.GatewayService/Heartbeat", member);
                unary.awaitPong();
                halfSend(stream, "rollcall.v1.GatewayService/KeepAlive", member);
                stream.awaitPong();
                halfSend(oneTooMany, "rollcall.v1.GatewayService/Heartbeat", member);
                assertThat(oneTooMany.endOf(1)).isEqualTo("RESOURCE_EXHAUSTED REQUEST_BUFFER_FULL");
            }
            // What was held by connections that have closed is free again.
            await().untilAsserted(() -> {
                try (RawHttp2 later = new RawHttp2(small, member).begin()) {
                    halfSend(later, "rollcall.v1.GatewayService/Heartbeat", member);
                    later.frame(RawHttp2.DATA, RawHttp2.END_STREAM, 1, new byte[10_000])
                            .flush();
                    assertThat(later.endOf(1)).isEqualTo("INVALID_ARGUMENT BAD_MESSAGE");
                }
            });
        }
    }

    /** 30,000 of 40,000 bytes. */
    private static void halfSend(RawHttp2 connection, String method, Member member) throws IOException {
        byte[] begin = ByteBuffer.allocate(15_005).put((byte) 0).putInt(40_000).array();
        connection
                .frame(
                        RawHttp2.HEADERS,
                        RawHttp2.END_HEADERS,
                        1,
                        RawHttp2.call(method, Map.of("authorization", "Bearer " + member.token())))
                .frame(RawHttp2.DATA, 0, 1, begin)
                .frame(RawHttp2.DATA, 0, 1, new byte[15_000])
                .flush();
    }

    @Test
    void whatIsNotHttp2_endsTheConnection() throws Exception {
        try (RawHttp2 connection =
                new RawHttp2(gateway, gateway.certs().namespace("alpha").node(1))) {
            connection.frame(77, 255, -1, new byte[9_000]).flush();
            connection.awaitEnd();
        }
    }

    /**
     * Some stop on their way to the first settings; ten seconds are given, unless it is told otherwise. One stops in
     * the middle of a header block, which keeps all else on its connection waiting: a ping finds out.
     */
    @Test
    @Tag("long") // It waits for timers of gRPC, which take 10 s.
    void clientsThatFallSilent_areGivenUp(@TempDir Path another) throws Exception {
        Member member = gateway.certs().namespace("alpha").node(1);
        byte[] helloCutShort = {22, 3, 1, 2, 0, 1};
        // gRPC pings every ten seconds at most. It starts first: the others may be given up while it does.
        try (InProcessGateway pinging =
                        InProcessGateway.start(another, "--ping-interval", "10s", "--ping-timeout", "1s");
                Socket silent = new Socket("localhost", gateway.port());
                Socket slow = new Socket("localhost", gateway.port());
                RawHttp2 silentWithin = new RawHttp2(gateway, member);
                RawHttp2 halfPreface = new RawHttp2(gateway, member);
                RawHttp2 noSettings = new RawHttp2(gateway, member);
                RawHttp2 halfHeaders =
                        new RawHttp2(pinging, pinging.certs().namespace("alpha").node(1)).begin()) {
            slow.getOutputStream().write(helloCutShort);
            halfPreface.raw(Arrays.copyOf(RawHttp2.PREFACE, 10)).flush();
            noSettings.raw(RawHttp2.PREFACE).flush();
            halfHeaders
                    .frame(RawHttp2.HEADERS, 0, 1, RawHttp2.call(STATS, Map.of()))
                    .flush();
            for (Socket socket : List.of(silent, slow)) {
                socket.setSoTimeout((int) JvmSetup.TIMEOUT.toMillis());
                assertThat(socket.getInputStream().read()).isEqualTo(-1);
            }
            silentWithin.awaitEnd();
            halfPreface.awaitEnd();
            noSettings.awaitEnd();
            halfHeaders.awaitEnd();
        }
    }

    /** The type of the first frame about the stream, or about the whole connection's end. */
    private static int firstAnswerOf(RawHttp2 connection, int stream) throws IOException {
        while (true) {
            RawHttp2.Frame frame = connection.read();
            if (frame.stream() == stream || frame.type() == RawHttp2.GO_AWAY) {
                return frame.type();
            }
        }
    }
}
