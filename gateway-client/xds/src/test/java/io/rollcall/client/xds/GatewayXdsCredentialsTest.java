package io.rollcall.client.xds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.xds.XdsCredentialsProvider;
import io.rollcall.client.CredentialsException;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.ServiceLoader;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how gRPC loads these credentials from an xDS bootstrap file. The system tests cover calls to a real gateway.
 */
class GatewayXdsCredentialsTest {
    @TempDir
    private static Path dir;

    private static Map<String, String> config;

    private final GatewayXdsCredentials provider = new GatewayXdsCredentials();

    @BeforeAll
    static void issue() throws IOException {
        DevCerts certs = DevCerts.in(dir);
        certs.issue(NodeRange.parse("alpha:1-1"));
        Path node = certs.namespace("alpha").nodeDirectory(1);
        config = Map.of(
                "certificate_file", node.resolve("cert.pem").toString(),
                "private_key_file", node.resolve("key.pem").toString(),
                "ca_certificate_file", dir.resolve("gateway/ca.pem").toString(),
                "jwt_token_file", node.resolve("token.jwt").toString());
    }

    private static Map<String, String> with(String name, String value) {
        Map<String, String> changed = new HashMap<>(config);
        changed.put(name, value);
        return changed;
    }

    @Test
    void grpc_discoversTheProvider_andCreatesAChannel() {
        assertThat(ServiceLoader.load(XdsCredentialsProvider.class))
                .hasAtLeastOneElementOfType(GatewayXdsCredentials.class);
        ChannelCredentials credentials = provider.newChannelCredentials(with("server_name", "gateway.example"));
        ManagedChannel channel =
                Grpc.newChannelBuilder("10.0.0.1:8090", credentials).build();
        assertThat(channel.authority()).isEqualTo("gateway.example");
        assertThat(channel.shutdown().isTerminated()).isTrue();
    }

    /**
     * Verifies that registering the Rollcall channel provider does not affect the application's other channels. If the
     * provider's priority were too high, gRPC would select the provider for plaintext channels, which the provider
     * cannot create.
     */
    @Test
    void otherChannels_areUnaffected() {
        provider.newChannelCredentials(config);
        ManagedChannel channel = Grpc.newChannelBuilder("10.0.0.1:8090", InsecureChannelCredentials.create())
                .build();
        assertThat(channel).isNotInstanceOf(ClientChannel.class);
        channel.shutdownNow();
        io.grpc.ManagedChannelBuilder.forTarget("10.0.0.1:8090").build().shutdownNow();
    }

    @Test
    void invalidSettingsAndFiles_areNamedInTheError() throws IOException {
        Map<String, String> without = new HashMap<>(config);
        without.remove("jwt_token_file");
        assertThatThrownBy(() -> provider.newChannelCredentials(without))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(
                        "credentials of type rollcall: missing setting jwt_token_file (expected: the path of a file)");
        assertThatThrownBy(() -> provider.newChannelCredentials(with("token_file", "x")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("unknown setting token_file", "jwt_token_file");
        Path empty = Files.writeString(dir.resolve("empty"), "");
        assertThatThrownBy(() -> provider.newChannelCredentials(with("jwt_token_file", empty.toString())))
                .isInstanceOf(CredentialsException.class)
                .hasMessageContaining(empty + " does not contain a token");
    }
}
