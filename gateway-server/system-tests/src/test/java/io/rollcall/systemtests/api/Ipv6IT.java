package io.rollcall.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.NodeSession;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.RegisterNodeRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a gateway and nodes that use only IPv6. Wherever the gateway reports an IPv6 address, the address must be in
 * brackets if a port follows, and without brackets otherwise.
 */
@Tag("e2e")
class Ipv6IT {
    @BeforeEach
    void requireIpv6() throws IOException {
        assumeTrue(
                NetworkInterface.getByInetAddress(InetAddress.getByName("::1")) != null,
                "this machine has no IPv6 loopback address (::1)");
    }

    @Test
    void everyReportedAddress_isUsableAsWritten(@TempDir Path dir) throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir, "--host", "[0:0::1]");
                GatewayClient client = GatewayClient.builder()
                        .target(gateway.target())
                        .credentials(NodeCredentials.fromDirectory(
                                gateway.certs().namespace("alpha").nodeDirectory(1)))
                        .deadline(Duration.ofSeconds(60))
                        .build();
                NodeSession session = client.register(NodeDescription.of("[0:0::1]", gateway.port()));
                MemberChannel legacy = NodeCalls.node(gateway, 2)) {
            assertThat(gateway.target()).isEqualTo("[::1]:" + gateway.port());
            assertThat(gateway.consoleUrl()).startsWith("https://[::1]:");
            assertThat(session.nodeId()).isEqualTo(1);

            register(legacy.channel(), "[FD00:0::7]");
            assertThat(client.nodes().nodes()).extracting(Node::host).containsExactly("::1", "fd00::7");
            assertThat(nodes(legacy.channel()))
                    .extracting(NodeInfo::getIpAddress)
                    .containsExactly("::1", "fd00::7");
            Node self = client.nodes().nodes().getFirst();
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(self.host(), self.port()));
            }
            assertRefused(legacy.channel(), "fd00::7%eth0", "no IPv6 zone; only link-local addresses may have a zone");
            assertRefused(legacy.channel(), "fd00:::7", "an IP address or a host name");
            assertRefused(legacy.channel(), "10.0.0.7:5000", "an IP address or a host name");

            assertConsoleWorks(gateway);
            assertThat(new AuditLines(gateway.dataDir()).of("change"))
                    .filteredOn(line -> line.path("method").asString().equals("RegisterNode"))
                    .extracting(
                            line -> line.path("changes").path(0).path("address").asString())
                    .containsExactly("[::1]:" + gateway.port(), "[fd00::7]:5000");
            assertThat(new AuditLines(gateway.dataDir()).of("change"))
                    .allSatisfy(line -> assertThat(line.path("from").asString()).matches("\\[::1]:\\d+"));
        }
    }

    /**
     * Asserts that signing in to the console works over IPv6. The console compares its own address with the
     * {@code Origin} header of each form submission, so it must format that address as browsers do.
     */
    private static void assertConsoleWorks(InProcessGateway gateway) throws Exception {
        HttpRequest form = HttpRequest.newBuilder(URI.create(gateway.consoleUrl() + "/signin"))
                .header("Origin", gateway.consoleUrl())
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString("user=admin&password=wrong"))
                .build();
        assertThat(ConsoleHttp.client(gateway)
                        .send(form, HttpResponse.BodyHandlers.discarding())
                        .statusCode())
                .as("the request is refused for its password, not for its origin")
                .isEqualTo(401);
        ConsoleHttp console = new ConsoleHttp(gateway);
        assertThat(console.signIn("admin", gateway.consolePassword())).isEqualTo(303);
        assertThat(console.page("/")).contains(">" + gateway.target() + "<");
        assertThat(console.page("/namespaces/alpha")).contains("[fd00::7]:5000");
    }

    private static void register(Channel channel, String ipAddress) {
        RegisterNodeRequest request = RegisterNodeRequest.newBuilder()
                .setNodeId(2)
                .setIpAddress(ipAddress)
                .setPort(5000)
                .build();
        call(channel, GatewayServiceGrpc.getRegisterNodeMethod(), request);
    }

    private static Iterable<NodeInfo> nodes(Channel channel) {
        return call(channel, GatewayServiceGrpc.getGetNodesMethod(), GetNodesRequest.getDefaultInstance())
                .getNodesList();
    }

    /** Calls the method as legacy clients do, using the service name without its protobuf package. */
    private static <Q, A> A call(Channel channel, MethodDescriptor<Q, A> method, Q request) {
        MethodDescriptor<Q, A> bare = method.toBuilder()
                .setFullMethodName("GatewayService/" + method.getBareMethodName())
                .build();
        return ClientCalls.blockingUnaryCall(channel, bare, CallOptions.DEFAULT, request);
    }

    private static void assertRefused(Channel channel, String ipAddress, String expected) {
        assertThatThrownBy(() -> register(channel, ipAddress))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        refused -> assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT))
                .hasMessageEndingWith("ip_address: invalid address (expected: " + expected + ")");
    }
}
