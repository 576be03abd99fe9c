package io.rollcall.jgroups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import org.jgroups.JChannel;
import org.jgroups.jmx.ResourceDMBean;
import org.jgroups.stack.Protocol;
import org.junit.jupiter.api.Test;

/** Tests the handling of a stack's XML. JGroupsIT tests the protocol against a gateway. */
class StackSettingsTest {
    private static JChannel channel(String attributes, String otherProtocols) throws Exception {
        return channel("TCP", attributes, otherProtocols);
    }

    private static JChannel channel(String transport, String attributes, String otherProtocols) throws Exception {
        String xml = """
                <config>
                  <%s bind_addr="127.0.0.1" bind_port="0" %s/>
                  <io.rollcall.jgroups.ROLLCALL_PING %s/>
                  %s
                  <pbcast.NAKACK2/>
                  <pbcast.GMS print_local_addr="false"/>
                </config>
                """.formatted(
                transport, transport.contains("diag") ? "" : "diag.enabled=\"false\"", attributes, otherProtocols);
        return new JChannel(new ByteArrayInputStream(xml.getBytes(UTF_8)));
    }

    @Test
    void aSecondDiscoveryProtocol_isRefused() {
        assertThatThrownBy(() -> channel("", "<PING/>")).hasMessageContaining("remove PING");
    }

    @Test
    void b4_aTransportWithoutATcpPort_isRefused() throws Exception {
        assertThatThrownBy(() -> channel("UDP", "", "")).hasMessageContaining("replace UDP with TCP");
        channel("TCP_NIO2", "", "").close();
    }

    @Test
    void peerTls_refusesEveryPortThatItCannotSecure() {
        String tls = "peer_tls=\"true\"";
        assertThatThrownBy(() -> channel("TCP_NIO2", tls, "")).hasMessageContaining("cannot secure TCP_NIO2");
        assertThatThrownBy(() -> channel(tls, "<FD_SOCK2/>")).hasMessageContaining("connections of FD_SOCK2");
        assertThatThrownBy(() -> channel("TCP diag.enabled=\"true\"", tls, "")).hasMessageContaining("diagnostics");
        assertThatThrownBy(() -> channel(tls, "")).hasMessageStartingWith("credentials: missing");
    }

    @Test
    void missingCredentials_failEveryConnect_evenWithAsynchronousDiscovery() throws Exception {
        try (JChannel channel = channel("async_discovery=\"true\"", "")) {
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> channel.connect("test")).hasMessageStartingWith("credentials: missing");
            }
        }
    }

    @Test
    void theJoinToken_isUsed_butNeverPrintedOrExposed() throws Exception {
        try (JChannel channel = channel("credentials=\"unused\" join_token=\"s3cret\"", "")) {
            Protocol ping = channel.getProtocolStack().findProtocol(ROLLCALL_PING.class);

            assertThat(channel.printProtocolSpec(true)).contains("unused").doesNotContain("s3cret");
            assertThat(channel.dumpStats("ROLLCALL_PING").toString())
                    .contains("unused")
                    .doesNotContain("s3cret");
            assertThat(new ResourceDMBean(ping).getAttribute("join_token")).isNull();
            assertThatThrownBy(() -> channel.connect("test"))
                    .hasMessageContaining("join token")
                    .hasMessageNotContaining("s3cret");
        }
    }
}
