package io.rollcall.server.access.https;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import org.junit.jupiter.api.Test;

class BindFailureTest {
    @Test
    void anIpv6Address_withoutIpv6_isExplained() throws IOException {
        assertThat(failureAt(new InetSocketAddress("::1", 0))).isEqualTo("IPv6 is not available");
    }

    @Test
    void anUnresolvableHost_isExplained() throws IOException {
        assertThat(failureAt(InetSocketAddress.createUnresolved("gateway.invalid", 0)))
                .isEqualTo("the host name cannot be resolved");
    }

    /** Binds an IPv4 socket, which is the only kind that the JDK opens on a machine without IPv6. */
    private static String failureAt(InetSocketAddress address) throws IOException {
        try (ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.INET)) {
            return HttpsServer.describeBindFailure(new IOException(catchThrowable(() -> socket.bind(address))));
        }
    }
}
