package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.server.testing.HostileTokens;
import io.rollcall.systemtests.harness.AnyCall;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RegisterNodeResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests invalid registration fields from an authenticated node. Each request must be refused with the expected status,
 * and the error must not echo the input. The requests must not change any namespace or make the gateway log an internal
 * error.
 */
@Tag("e2e")
class HostileFieldsIT {
    private static final int ID = 3;
    private static final String MARKER = HostileTokens.MARK;
    private static final MethodDescriptor<byte[], byte[]> REGISTER = MethodDescriptor.newBuilder(
                    AnyCall.BYTES, AnyCall.BYTES)
            .setType(MethodType.UNARY)
            .setFullMethodName(GatewayServiceGrpc.getRegisterNodeMethod().getFullMethodName())
            .build();
    private static final RegisterNodeRequest VALID = RegisterNodeRequest.newBuilder()
            .setNodeId(ID)
            .setIpAddress("10.0.0.3")
            .setPort(5000)
            .build();

    @RegisterExtension
    static final GatewayExtension EXTENSION = GatewayExtension.with(GatewayBuilder.NO_RATE_LIMITS);

    private static InProcessGateway gateway;
    private static Bystanders bystanders;
    private static MemberChannel nodeChannel;

    @BeforeAll
    static void start() throws Exception {
        gateway = EXTENSION.gateway();
        bystanders = new Bystanders(gateway);
        DevCredentials credentials = gateway.certs().namespace("alpha").node(ID);
        nodeChannel = new MemberChannel(gateway, credentials.credential(), credentials.token());
    }

    @AfterAll
    static void stop() throws Exception {
        nodeChannel.close();
        bystanders.close();
    }

    @AfterEach
    void assertBystandersUnaffected() {
        bystanders.assertUndisturbed();
    }

    /** A serialized registration request, and the status code and reason with which it must be refused. */
    record Case(String label, String expected, byte[] message) {
        @Override
        public String toString() {
            return label;
        }
    }

    private static Case invalidField(String label, UnaryOperator<RegisterNodeRequest.Builder> fault) {
        return new Case(
                label,
                "INVALID_ARGUMENT BAD_FIELD",
                fault.apply(VALID.toBuilder()).build().toByteArray());
    }

    private static Case withTrailingBytes(String label, ByteString suffix) {
        return new Case(
                label,
                "INVALID_ARGUMENT BAD_MESSAGE",
                VALID.toByteString().concat(suffix).toByteArray());
    }

    static Stream<Case> hosts() {
        return Stream.of(
                        "",
                        "<script>" + MARKER + "</script>",
                        "\"><img src=" + MARKER + ">",
                        MARKER + "; rm -rf /",
                        "$(" + MARKER + ")",
                        "`" + MARKER + "`",
                        "${jndi:ldap://" + MARKER + "/x}",
                        "-rf",
                        "-oProxyCommand=" + MARKER,
                        "../../" + MARKER,
                        "http://" + MARKER,
                        MARKER + ":80@x",
                        "a " + MARKER,
                        "a\n" + MARKER,
                        MARKER + "\0",
                        MARKER + "\u202E",
                        "h\u00F6st",
                        "[::1",
                        "[node-7]",
                        "[10.0.0.7]",
                        "::1%\n" + MARKER,
                        "%s%n" + MARKER,
                        "=cmd|" + MARKER,
                        "a".repeat(254))
                .map(host -> invalidField("host " + printable(host), request -> request.setIpAddress(host)));
    }

    static Stream<Case> numbers() {
        return Stream.of(
                invalidField("port 0", request -> request.setPort(0)),
                invalidField("port -1", request -> request.setPort(-1)),
                invalidField("port 65536", request -> request.setPort(65_536)),
                invalidField("port Integer.MAX_VALUE", request -> request.setPort(Integer.MAX_VALUE)),
                invalidField("port Integer.MIN_VALUE", request -> request.setPort(Integer.MIN_VALUE)),
                invalidField("the lowest node id", request -> request.setNodeId(Integer.MIN_VALUE)),
                invalidField("node -3", request -> request.setNodeId(-3)),
                new Case(
                        "another node's id",
                        "PERMISSION_DENIED NOT_PERMITTED",
                        VALID.toBuilder().setNodeId(4).build().toByteArray()),
                invalidField("a negative epoch", request -> request.setMemberOfEpoch(-1)),
                invalidField("a negative limit", request -> request.setNodesLimit(-1)));
    }

    static Stream<Case> unsafeCharacters() {
        List<Case> cases = new ArrayList<>();
        for (String unsafeText : List.of(
                "\0",
                "\u0007",
                "\u001B[2J",
                "\r\nSet-Cookie: x",
                "\u007F",
                "\u0085",
                "\u202E",
                "\u2066",
                "\uFEFF",
                "\u2028",
                "\u2029",
                "\u202A",
                "\uFFF9")) {
            String hostile = MARKER + unsafeText + MARKER;
            cases.add(invalidField("capability " + printable(hostile), request -> request.addCapabilities(hostile)));
            cases.add(invalidField("metadata key " + printable(hostile), request -> request.putMetadata(hostile, "x")));
            cases.add(
                    invalidField("metadata value " + printable(hostile), request -> request.putMetadata("x", hostile)));
        }
        return cases.stream();
    }

    static Stream<Case> sizes() {
        return Stream.of(
                invalidField("an empty capability", request -> request.addCapabilities("")),
                invalidField("a long capability", request -> request.addCapabilities("x".repeat(129))),
                invalidField("65 capabilities", request -> request.addAllCapabilities(Collections.nCopies(65, "x"))),
                invalidField(
                        "10,000 capabilities", request -> request.addAllCapabilities(Collections.nCopies(10_000, "x"))),
                new Case(
                        "100,000 capabilities",
                        "RESOURCE_EXHAUSTED",
                        VALID.toBuilder()
                                .addAllCapabilities(Collections.nCopies(100_000, "x"))
                                .build()
                                .toByteArray()),
                invalidField("an empty key", request -> request.putMetadata("", "x")),
                invalidField("a long key", request -> request.putMetadata("x".repeat(129), "x")),
                invalidField("a long value", request -> request.putMetadata("x", "x".repeat(1_025))),
                invalidField("a very long value", request -> request.putMetadata("x", MARKER.repeat(7_000))),
                invalidField("65 entries", request -> withMetadataEntries(request, 65, 1)),
                invalidField("64 KiB of metadata", request -> withMetadataEntries(request, 60, 1_000)),
                new Case(
                        "a megabyte of metadata",
                        "RESOURCE_EXHAUSTED",
                        withMetadataEntries(VALID.toBuilder(), 1_000, 1_000)
                                .build()
                                .toByteArray()));
    }

    private static RegisterNodeRequest.Builder withMetadataEntries(
            RegisterNodeRequest.Builder request, int count, int length) {
        IntStream.range(0, count).forEach(i -> request.putMetadata("key-" + i, "x".repeat(length)));
        return request;
    }

    /** Returns requests whose bytes are malformed in ways that no protobuf library would produce. */
    static Stream<Case> rawBytes() {
        List<Case> cases = new ArrayList<>();
        for (byte[] text : List.of(
                new byte[] {(byte) 0xED, (byte) 0xA0, (byte) 0x80}, // a lone surrogate
                new byte[] {(byte) 0xC0, (byte) 0x80}, // an overlong encoding of NUL
                new byte[] {(byte) 0xE2, (byte) 0x82}, // a truncated sequence
                new byte[] {(byte) 0xFF, (byte) 0xFE},
                new byte[] {'h', '0', 's', 't', 'i', 'l', 'e', (byte) 0x80})) {
            String hex = java.util.HexFormat.of().formatHex(text);
            ByteString invalidUtf8 = ByteString.copyFrom(text);
            cases.add(withTrailingBytes("host with invalid UTF-8 " + hex, field(2, invalidUtf8)));
            cases.add(withTrailingBytes("capability with invalid UTF-8 " + hex, field(4, invalidUtf8)));
            cases.add(withTrailingBytes("metadata key with invalid UTF-8 " + hex, field(5, field(1, invalidUtf8))));
            cases.add(withTrailingBytes("metadata value with invalid UTF-8 " + hex, field(5, field(2, invalidUtf8))));
        }
        cases.add(withTrailingBytes("an unterminated varint", hex("08ffffffffffffffffffffff")));
        cases.add(withTrailingBytes("a length that exceeds the message", hex("12ff7f")));
        cases.add(withTrailingBytes("a negative length", hex("12ffffffffffffffffff01")));
        cases.add(withTrailingBytes("field 0", hex("0200")));
        cases.add(withTrailingBytes("an invalid wire type", hex("0f")));
        cases.add(withTrailingBytes("an end-group tag without a start", hex("0c")));
        cases.add(withTrailingBytes("an unterminated group", hex("0b")));
        cases.add(withTrailingBytes("deeply nested groups", hex("7b".repeat(10_000))));
        cases.add(withTrailingBytes("well-formed groups beyond the depth limit of 100", nestedGroups(110)));
        cases.add(withTrailingBytes("a truncated tag", hex("ff")));
        return cases.stream();
    }

    private static ByteString nestedGroups(int depth) {
        return hex("7b".repeat(depth) + "7c".repeat(depth));
    }

    private static ByteString hex(String digits) {
        return ByteString.fromHex(digits);
    }

    private static ByteString field(int number, ByteString value) {
        return UnknownFieldSet.newBuilder()
                .addField(number, Field.newBuilder().addLengthDelimited(value).build())
                .build()
                .toByteString();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource({"hosts", "numbers", "unsafeCharacters", "sizes", "rawBytes"})
    void aHostileRegistration_isRefused_andNotEchoed(Case testCase) {
        StatusRuntimeException refusal = catchThrowableOfType(
                StatusRuntimeException.class,
                () -> ClientCalls.blockingUnaryCall(
                        nodeChannel.channel(),
                        REGISTER,
                        CallOptions.DEFAULT.withDeadlineAfter(JvmSetup.TIMEOUT),
                        testCase.message()));

        assertThat(refusal).as("the call must be refused").isNotNull();
        assertThat(LongLivedClient.reason(refusal)).as(refusal.getMessage()).isEqualTo(testCase.expected());
        assertThat(refusal.getStatus().getCode()).isNotIn(Status.Code.UNKNOWN, Status.Code.INTERNAL);
        assertThat(refusal.getMessage() + refusal.getTrailers()).doesNotContain(MARKER);
    }

    /** Shows that each hostile registration is refused for its fault, and not for what the cases have in common. */
    @Test
    void aRegistrationWithinTheLimits_isAccepted(DevNamespace namespace) throws Exception {
        ByteString request = withMetadataEntries(VALID.toBuilder(), 62, 1)
                .setIpAddress(MARKER)
                .setPort(65_535)
                .addAllCapabilities(Collections.nCopies(62, "x"))
                .addCapabilities(MARKER)
                .addCapabilities("x".repeat(128))
                .putMetadata(MARKER, MARKER)
                .putMetadata("x".repeat(128), "x".repeat(1_024))
                .build()
                .toByteString()
                .concat(nestedGroups(90));

        try (MemberChannel node = new MemberChannel(gateway, namespace.node(ID))) {
            byte[] reply = ClientCalls.blockingUnaryCall(
                    node.channel(),
                    REGISTER,
                    CallOptions.DEFAULT.withDeadlineAfter(JvmSetup.TIMEOUT),
                    request.toByteArray());

            assertThat(RegisterNodeResponse.parseFrom(reply).getStatus()).isEqualTo("registered");
        }
    }

    private static String printable(String text) {
        StringBuilder escaped = new StringBuilder();
        text.codePoints()
                .limit(40)
                .forEach(c ->
                        escaped.append(c >= ' ' && c < 0x7F ? Character.toString(c) : "U+" + Integer.toHexString(c)));
        return escaped.toString();
    }
}
