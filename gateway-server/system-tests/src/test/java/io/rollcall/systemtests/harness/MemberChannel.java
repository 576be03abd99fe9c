package io.rollcall.systemtests.harness;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.issuer.Credential;
import io.rollcall.server.testing.FixedChainKeyManager;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetNodesRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A plain gRPC channel to the gateway. The test chooses the client certificate and the token, and either may be
 * invalid.
 */
public final class MemberChannel implements AutoCloseable {
    private final ManagedChannel channel;

    /** Connects with the certificate and token of the given node or operator. */
    public MemberChannel(RunningGateway gateway, DevCredentials credentials) throws IOException {
        this(gateway, credentials.credential(), credentials.token());
    }

    /** Connects with the given certificate and token. If either is null, it is not sent. */
    public MemberChannel(RunningGateway gateway, @Nullable Credential credential, @Nullable String token)
            throws IOException {
        this(gateway, credential, token, Map.of());
    }

    /** Connects with a gRPC service config, for example to enable built-in retries. The config may be empty. */
    public MemberChannel(
            RunningGateway gateway,
            @Nullable Credential credential,
            @Nullable String token,
            Map<String, ?> serviceConfig)
            throws IOException {
        this(gateway.target(), gateway, credential, token, serviceConfig);
    }

    /** Connects to {@code target}, such as a relay or load balancer in front of the gateway. */
    public MemberChannel(
            String target,
            RunningGateway gateway,
            @Nullable Credential credential,
            @Nullable String token,
            Map<String, ?> serviceConfig)
            throws IOException {
        var tls = GrpcSslContexts.forClient()
                .trustManager(gateway.certs().dir().resolve("gateway/ca.pem").toFile());
        if (credential != null) {
            tls.keyManager(pem(credential.certificatePem()), pem(credential.keyPem()))
                    // Use JKS because it is faster than PKCS12, which runs 10,000 hash iterations to protect the key.
                    .keyStoreType("JKS");
        }
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(target).sslContext(tls.build());
        if (token != null) {
            builder.intercept(bearer(token));
        }
        channel = builder.defaultServiceConfig(serviceConfig).build();
    }

    /**
     * Connects without a token, and presents the certificates from {@code keyManager} even if they do not form a valid
     * chain.
     */
    public MemberChannel(RunningGateway gateway, FixedChainKeyManager keyManager, String protocol) throws IOException {
        var tls = GrpcSslContexts.configure(SslContextBuilder.forClient().keyManager(keyManager), SslProvider.JDK)
                .protocols(protocol)
                .trustManager(gateway.certs().dir().resolve("gateway/ca.pem").toFile());
        channel = NettyChannelBuilder.forTarget(gateway.target())
                .sslContext(tls.build())
                .build();
    }

    private static ClientInterceptor bearer(String token) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    private static ByteArrayInputStream pem(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.US_ASCII));
    }

    /**
     * Makes a first call to establish the connection, and returns this channel. In a cold JVM on a slow machine, the
     * first handshakes and token checks take seconds, so tests with short leases call this before registering.
     */
    public MemberChannel connected() {
        GatewayServiceGrpc.newBlockingStub(channel).getNodes(GetNodesRequest.getDefaultInstance());
        return this;
    }

    public ManagedChannel channel() {
        return channel;
    }

    @Override
    public void close() throws InterruptedException {
        channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
    }
}
