package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedOutputStream;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.server.testing.HostileTokens;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.RawHttp2;
import io.rollcall.v1.RegisterNodeRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Map.Entry;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests hand-crafted calls from an authenticated node, with headers and messages that no gRPC client would send. Each
 * call must have the expected outcome, and the response must not echo the input. The calls must not change any
 * namespace or make the gateway log an internal error.
 */
@Timeout(120)
@Tag("e2e")
class HostileCallsIT {
    private static final int ID = 3;
    private static final String MARKER = HostileTokens.MARK;
    private static final String REGISTER = "rollcall.v1.GatewayService/RegisterNode";
    private static final String STATS = "rollcall.v1.GatewayService/GetStats";
    private static final byte[] REGISTRATION = RegisterNodeRequest.newBuilder()
            .setNodeId(ID)
            .setIpAddress("10.0.0.3")
            .setPort(5000)
            .build()
            .toByteArray();

    @RegisterExtension
    static final GatewayExtension EXTENSION = GatewayExtension.with(GatewayBuilder.NO_RATE_LIMITS);

    private static InProcessGateway gateway;
    private static Bystanders bystanders;
    private static DevCredentials nodeCredentials;

    @BeforeAll
    static void start() throws Exception {
        gateway = EXTENSION.gateway();
        bystanders = new Bystanders(gateway);
        nodeCredentials = gateway.certs().namespace("alpha").node(ID);
    }

    @AfterAll
    static void stop() throws Exception {
        bystanders.close();
    }

    @AfterEach
    void assertBystandersUnaffected() {
        bystanders.assertUndisturbed();
    }

    /**
     * A malformed RegisterNode call.
     *
     * @param outcomes the acceptable outcomes, as returned by {@link RawHttp2#awaitOutcome}
     * @param body the payload of the DATA frames
     */
    record Case(String label, Set<String> outcomes, List<Entry<String, String>> headers, byte[] body) {
        /**
         * Returns a copy of this case that calls GetStats instead of RegisterNode, so that no state changes if the
         * gateway accepts the call.
         */
        Case asGetStats() {
            List<Entry<String, String>> statsHeaders = new ArrayList<>(headers);
            statsHeaders.replaceAll(
                    header -> header.getValue().equals("/" + REGISTER) ? Map.entry(":path", "/" + STATS) : header);
            return new Case(label, outcomes, statsHeaders, message(0, new byte[0]));
        }

        @Override
        public String toString() {
            return label;
        }
    }

    /** Returns the headers of a valid call, including the token. */
    private static List<Entry<String, String>> validHeaders() {
        List<Entry<String, String>> headers = new ArrayList<>(RawHttp2.standardHeaders(REGISTER));
        headers.add(Map.entry("authorization", "Bearer " + nodeCredentials.token()));
        return headers;
    }

    private static Case withHeader(String label, String outcome, String name, String value) {
        List<Entry<String, String>> headers = validHeaders();
        headers.add(Map.entry(name, value));
        return new Case(label, Set.of(outcome), headers, message(0, REGISTRATION));
    }

    private static Case replacingHeader(String label, String outcome, String name, String value) {
        List<Entry<String, String>> headers = validHeaders();
        headers.replaceAll(header -> header.getKey().equals(name) ? Map.entry(name, value) : header);
        return new Case(label, Set.of(outcome), headers, message(0, REGISTRATION));
    }

    private static Case withoutHeader(String label, String outcome, String name) {
        List<Entry<String, String>> headers = validHeaders();
        headers.removeIf(header -> header.getKey().equals(name));
        return new Case(label, Set.of(outcome), headers, message(0, REGISTRATION));
    }

    private static Case body(String label, String outcome, byte[] body) {
        return new Case(label, Set.of(outcome), validHeaders(), body);
    }

    /** Returns a gRPC length-prefixed message: one byte of flags, a four-byte length and the content. */
    private static byte[] message(int flags, byte[] content) {
        return ByteBuffer.allocate(5 + content.length)
                .put((byte) flags)
                .putInt(content.length)
                .put(content)
                .array();
    }

    /**
     * Returns calls whose headers are malformed according to RFC 9113 §8.2 and §8.3. The cases that expect "OK" have a
     * header error that Netty tolerates and the gateway ignores.
     */
    static Stream<Case> headersThatHttpForbids() {
        return Stream.of(
                        withHeader("a control character", "OK", "x-note", "a\u0001" + MARKER),
                        withHeader("a NUL", "OK", "x-note", MARKER + "\0"),
                        withHeader("line breaks", "OK", "x-note", "a\r\nset-cookie: " + MARKER),
                        withHeader("a name with a space", "OK", "x note", MARKER),
                        withHeader("a name with a line break", "OK", "x\r\ny", MARKER),
                        withHeader("an empty name", "OK", "", MARKER),
                        withoutHeader("no scheme", "OK", ":scheme"),
                        withHeader("an uppercase name", "reset", "X-Note", MARKER),
                        withHeader("a connection-specific header", "reset", "connection", "close"),
                        withHeader("a transfer encoding", "reset", "transfer-encoding", "chunked"),
                        withHeader("a second path", "reset", ":path", "/" + MARKER),
                        withHeader("an unknown pseudo-header", "reset", ":" + MARKER, "x"),
                        withHeader("a pseudo-header after regular headers", "reset", ":scheme", "https"),
                        withoutHeader("no path", "HTTP 404", ":path"),
                        withoutHeader("no method", "HTTP 405", ":method"))
                .map(Case::asGetStats);
    }

    static Stream<Case> headersThatGrpcForbids() {
        return Stream.of(
                withoutHeader("no content type", "HTTP 415", "content-type"),
                replacingHeader("HTML", "HTTP 415", "content-type", "text/html"),
                replacingHeader("JSON", "HTTP 415", "content-type", "application/json"),
                replacingHeader("grpc-web", "HTTP 415", "content-type", "application/grpc-web"),
                replacingHeader("GET", "HTTP 405", ":method", "GET"),
                replacingHeader("an unknown HTTP method", "HTTP 405", ":method", "BREW"),
                replacingHeader("a path without a leading slash", "HTTP 404", ":path", "rollcall.v1.GatewayService"),
                replacingHeader("an empty path", "reset", ":path", ""),
                replacingHeader("an asterisk as the path", "HTTP 404", ":path", "*"),
                withHeader("a non-numeric timeout", "reset", "grpc-timeout", MARKER),
                withHeader("an empty timeout", "reset", "grpc-timeout", ""),
                withHeader("a timeout without a unit", "reset", "grpc-timeout", "1"),
                withHeader("a timeout with an unknown unit", "reset", "grpc-timeout", "1X"),
                withHeader("a negative timeout", "reset", "grpc-timeout", "-1S"),
                withHeader("a timeout with too many digits", "reset", "grpc-timeout", "999999999999S"));
    }

    static Stream<Case> methods() {
        String unknown = "UNIMPLEMENTED METHOD_UNKNOWN";
        return Stream.of(
                replacingHeader("only a slash", unknown, ":path", "/"),
                replacingHeader("only two slashes", unknown, ":path", "//"),
                replacingHeader("a service without a method", unknown, ":path", "/rollcall.v1.GatewayService/"),
                replacingHeader("a trailing slash", unknown, ":path", "/" + REGISTER + "/"),
                replacingHeader("extra leading slashes", unknown, ":path", "//" + REGISTER),
                replacingHeader(
                        "a lowercase method name", unknown, ":path", "/rollcall.v1.GatewayService/registerNode"),
                replacingHeader("a query string", unknown, ":path", "/" + REGISTER + "?" + MARKER),
                replacingHeader("dot segments", unknown, ":path", "/x/../" + REGISTER),
                replacingHeader("percent-encoding", unknown, ":path", "/rollcall.v1.GatewayService/%52egisterNode"),
                replacingHeader("markup", unknown, ":path", "/<script>" + MARKER + "</script>/x"),
                replacingHeader("a very long path", unknown, ":path", "/" + MARKER.repeat(400)));
    }

    static Stream<Case> credentials() {
        String token = "Bearer " + nodeCredentials.token();
        return Stream.of(
                replacingHeader(
                        "a token with a trailing NUL",
                        "UNAUTHENTICATED TOKEN_MALFORMED",
                        "authorization",
                        token + "\0"),
                replacingHeader(
                        "a token with a control character",
                        "UNAUTHENTICATED TOKEN_MALFORMED",
                        "authorization",
                        token + "\u0001"),
                replacingHeader("a token with a tab", "UNAUTHENTICATED TOKEN_MALFORMED", "authorization", token + "\t"),
                replacingHeader(
                        "a token with a non-ASCII character",
                        "UNAUTHENTICATED TOKEN_MALFORMED",
                        "authorization",
                        token + "\u00E9"),
                withHeader("a second token", "UNAUTHENTICATED TOKEN_MALFORMED", "authorization", "Bearer " + MARKER),
                withoutHeader("no token", "UNAUTHENTICATED TOKEN_MISSING", "authorization"));
    }

    static Stream<Case> encodings() throws IOException {
        byte[] compressed = message(1, gzip(REGISTRATION));
        return Stream.of(
                withHeader("an unsupported compression algorithm", "UNIMPLEMENTED", "grpc-encoding", "snappy"),
                withEncodedBody(
                        "invalid gzip data", "INVALID_ARGUMENT BAD_MESSAGE", "gzip", message(1, MARKER.getBytes())),
                withEncodedBody("truncated gzip data", "INVALID_ARGUMENT BAD_MESSAGE", "gzip", message(1, new byte[] {
                    31, -117, 8
                })),
                withEncodedBody(
                        "a gzip bomb",
                        "INVALID_ARGUMENT BAD_MESSAGE",
                        "gzip",
                        message(1, gzip(paddedRegistration(32 << 20)))),
                withEncodedBody("compressed, but with the identity encoding", "INTERNAL", "identity", compressed),
                body("compressed, but without grpc-encoding", "INTERNAL", compressed),
                body("invalid message flags", "INTERNAL", message(0x82, REGISTRATION)));
    }

    private static Case withEncodedBody(String label, String outcome, String encoding, byte[] body) {
        return new Case(
                label,
                Set.of(outcome),
                withHeader(label, outcome, "grpc-encoding", encoding).headers(),
                body);
    }

    private static byte[] gzip(byte[] content) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
            out.write(content);
        }
        return compressed.toByteArray();
    }

    /** Returns a registration with a large unknown field, so that only its size can be a reason to refuse it. */
    private static byte[] paddedRegistration(int padding) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.writeRawBytes(REGISTRATION);
        out.writeByteArray(1_000, new byte[padding]);
        out.flush();
        return bytes.toByteArray();
    }

    static Stream<Case> messages() {
        byte[] valid = message(0, REGISTRATION);
        byte[] twice =
                ByteBuffer.allocate(2 * valid.length).put(valid).put(valid).array();
        return Stream.of(
                body("no message", "INTERNAL", new byte[0]),
                body("a truncated length prefix", "INTERNAL", new byte[] {0, 0, 0}),
                body("a truncated message", "INTERNAL", java.util.Arrays.copyOf(valid, valid.length - 1)),
                body("trailing bytes after the message", "INTERNAL", java.util.Arrays.copyOf(valid, valid.length + 3)),
                // grpc-java 1.85 resets the stream before any interceptor has received a message.
                body("two messages", "reset", twice),
                body("a declared length of 1 GiB", "RESOURCE_EXHAUSTED", new byte[] {0, 0x40, 0, 0, 0}),
                body("a negative length", "RESOURCE_EXHAUSTED", new byte[] {0, -1, -1, -1, -1}),
                // Only the start is sent, because the whole message would also exceed the flow control window.
                body(
                        "one byte over the 64 KiB limit",
                        "RESOURCE_EXHAUSTED",
                        java.util.Arrays.copyOf(message(0, new byte[(64 << 10) + 1]), 60_000)),
                body("invalid protobuf", "INVALID_ARGUMENT BAD_MESSAGE", message(0, new byte[] {-1, -1, -1})));
    }

    static Stream<Case> largeHeaders() {
        List<Entry<String, String>> many = validHeaders();
        for (int i = 0; i < 300; i++) {
            many.add(Map.entry("x-" + i, "x"));
        }
        return Stream.of(
                withHeader("a large header", "HTTP 431", "x-note", MARKER.repeat(1_200)),
                new Case("many headers", Set.of("HTTP 431"), many, message(0, REGISTRATION)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource({
        "headersThatHttpForbids",
        "headersThatGrpcForbids",
        "methods",
        "credentials",
        "encodings",
        "messages",
        "largeHeaders"
    })
    void aHostileCall_hasTheExpectedOutcome_andIsNotEchoed(Case testCase) throws Exception {
        try (RawHttp2 connection = new RawHttp2(gateway, nodeCredentials).begin()) {
            send(connection, 1, testCase.headers(), testCase.body());

            assertThat(connection.awaitOutcome(1))
                    .as("%s: %s", testCase, connection.received())
                    .isIn(testCase.outcomes());
            assertThat(connection.received())
                    .doesNotContain(MARKER)
                    .doesNotContain("Exception")
                    .doesNotContain("io.grpc");
        }
    }

    /**
     * Verifies that a valid hand-crafted call succeeds. This shows that the other cases fail only because of their
     * deliberate errors.
     */
    @Test
    void aWellFormedCall_succeeds() throws Exception {
        try (RawHttp2 connection = new RawHttp2(gateway, nodeCredentials).begin()) {
            Case valid = new Case("", Set.of(), validHeaders(), new byte[0]).asGetStats();
            send(connection, 1, valid.headers(), valid.body());
            assertThat(connection.awaitOutcome(1)).isEqualTo("OK");
        }
    }

    /** HTTP/2 allows empty DATA frames (RFC 9113 §6.1). */
    @Test
    void anEmptyDataFrameBeforeTheMessage_isIgnored() throws Exception {
        try (RawHttp2 connection = new RawHttp2(gateway, nodeCredentials).begin()) {
            Case valid = new Case("", Set.of(), validHeaders(), new byte[0]).asGetStats();
            connection
                    .frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1, RawHttp2.headerBlock(valid.headers()))
                    .frame(RawHttp2.DATA, 0, 1, new byte[0])
                    .frame(RawHttp2.DATA, RawHttp2.END_STREAM, 1, valid.body())
                    .flush();
            assertThat(connection.awaitOutcome(1)).as(connection.received()).isEqualTo("OK");
        }
    }

    @Test
    void aCompressedRequest_succeeds() throws Exception {
        try (RawHttp2 connection = new RawHttp2(gateway, nodeCredentials).begin()) {
            List<Entry<String, String>> headers =
                    withHeader("", "", "grpc-encoding", "gzip").asGetStats().headers();
            send(connection, 1, headers, message(1, gzip(new byte[0])));
            assertThat(connection.awaitOutcome(1)).isEqualTo("OK");
        }
    }

    private static void send(RawHttp2 connection, int stream, List<Entry<String, String>> headers, byte[] body)
            throws IOException {
        connection.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, stream, RawHttp2.headerBlock(headers));
        int maxFrameSize = 16 << 10; // The default SETTINGS_MAX_FRAME_SIZE.
        for (int offset = 0; offset < body.length; offset += maxFrameSize) {
            connection.frame(
                    RawHttp2.DATA,
                    0,
                    stream,
                    java.util.Arrays.copyOfRange(body, offset, Math.min(body.length, offset + maxFrameSize)));
        }
        connection
                .frame(RawHttp2.DATA, RawHttp2.END_STREAM, stream, new byte[0])
                .flush();
    }
}
