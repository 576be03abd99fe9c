package io.rollcall.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.NodeDescription;
import io.rollcall.client.internal.session.MemberProbe.Result;
import io.rollcall.v1.ProbeTarget;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
class MemberProbeTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void b4_aServerOfThisProcess_isOwnOnlyAtTheNodesProbePort(boolean isIpv4Only) throws Exception {
        try (ServerSocketChannel server =
                isIpv4Only ? ServerSocketChannel.open(StandardProtocolFamily.INET) : ServerSocketChannel.open()) {
            int port = server.bind(new InetSocketAddress(0)).socket().getLocalPort();
            NodeDescription atPort = NodeDescription.of("127.0.0.3", port);
            NodeDescription elsewhere = NodeDescription.of("127.0.0.3", 1);

            assertThat(probe(port, atPort)).isEqualTo(Result.OWN);
            assertThat(probe(port, elsewhere.metadata(Map.of("port.probe", "" + port))))
                    .isEqualTo(Result.OWN);
            assertThat(probe(port, elsewhere)).isEqualTo(Result.ACCEPTED);
            assertThat(probe(port, atPort.metadata(Map.of("port.probe", "1")))).isEqualTo(Result.ACCEPTED);
        }
    }

    @Test
    void b4_aServerAtOneAddress_isOwnOnlyIfTheNodeAdvertisesThatAddress() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.2"))) {
            int port = server.getLocalPort();

            assertThat(probe(port, NodeDescription.of("127.0.0.2", port))).isEqualTo(Result.OWN);
            assertThat(probe(port, NodeDescription.of("127.0.0.3", port))).isEqualTo(Result.ACCEPTED);
        }
    }

    @Test
    void b4_aServerThatHasClosedTheConnection_isStillRecognized() throws Exception {
        InetAddress loopback = InetAddress.getByName("127.0.0.1");
        try (ServerSocket server = new ServerSocket(0, 50, loopback);
                Socket probe = new Socket(loopback, server.getLocalPort())) {
            server.accept().close();
            assertThat(probe.getInputStream().read()).isEqualTo(-1);

            assertThat(LocalSockets.isAcceptedByThisProcess(
                            new InetSocketAddress(probe.getLocalAddress(), probe.getLocalPort()),
                            new InetSocketAddress(loopback, server.getLocalPort()),
                            true))
                    .isTrue();
        }
    }

    private static Result probe(int port, NodeDescription self) throws Exception {
        ProbeTarget member =
                ProbeTarget.newBuilder().setHost("127.0.0.2").setPort(port).build();
        return MemberProbe.probe(List.of(member), self).get(member);
    }
}
