package io.rollcall.server.access.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.haproxy.HAProxyCommand;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageEncoder;
import io.netty.handler.codec.haproxy.HAProxyProtocolException;
import io.netty.handler.codec.haproxy.HAProxyProtocolVersion;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the PROXY protocol header supplies the client address and is removed from the byte stream. */
class ProxyHeaderHandlerTest {
    private static final InetSocketAddress BALANCER = new InetSocketAddress("10.0.0.2", 40_000);
    private static final String HELLO = "the client's first bytes";

    private final EmbeddedChannel connection = new EmbeddedChannel();

    private static ByteBuf encoded(HAProxyMessage header) {
        EmbeddedChannel encoder = new EmbeddedChannel(HAProxyMessageEncoder.INSTANCE);
        encoder.writeOutbound(header);
        return encoder.readOutbound();
    }

    /** Delivers the header in two fragments. The second fragment also contains the client's first bytes. */
    private void receive(ByteBuf header) {
        ProxyHeaderHandler.install(connection);
        connection.writeInbound(header.readRetainedSlice(7));
        connection.writeInbound(
                Unpooled.wrappedBuffer(header, Unpooled.copiedBuffer(HELLO, StandardCharsets.US_ASCII)));
    }

    private void assertPayloadIsForwarded() {
        StringBuilder payload = new StringBuilder();
        for (ByteBuf piece = connection.readInbound(); piece != null; piece = connection.readInbound()) {
            payload.append(piece.toString(StandardCharsets.US_ASCII));
            piece.release();
        }
        assertThat(payload).hasToString(HELLO);
        assertThat(connection.pipeline().toMap()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aHeader_setsTheClientAddress_andPreservesThePayload(HAProxyProtocolVersion version) {
        receive(encoded(new HAProxyMessage(
                version, HAProxyCommand.PROXY, HAProxyProxiedProtocol.TCP6, "fd00::7", "fd00::1", 54_321, 8090)));
        assertThat(ProxyHeaderHandler.clientAddress(connection, BALANCER))
                .isEqualTo(new InetSocketAddress("fd00::7", 54_321));
        assertPayloadIsForwarded();
    }

    @Test
    void aLocalCommand_keepsTheLoadBalancerAddress() {
        receive(encoded(new HAProxyMessage(
                HAProxyProtocolVersion.V2, HAProxyCommand.LOCAL, HAProxyProxiedProtocol.UNKNOWN, null, null, 0, 0)));
        assertThat(ProxyHeaderHandler.clientAddress(connection, BALANCER)).isEqualTo(BALANCER);
        assertPayloadIsForwarded();
    }

    @Test
    void aConnectionWithoutHeader_isClosed() {
        ProxyHeaderHandler.install(connection);
        // The start of a TLS handshake record, with no PROXY header before it.
        ByteBuf hello = Unpooled.wrappedBuffer(new byte[] {0x16, 3, 1, 2, 0}, new byte[512]);
        assertThatThrownBy(() -> connection.writeInbound(hello)).isInstanceOf(HAProxyProtocolException.class);
        assertThat(connection.isOpen()).isFalse();
    }
}
