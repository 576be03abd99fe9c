package io.rollcall.bench;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Opens gRPC channels for nodes, using the credentials written by {@code scripts/dev-certs}. */
final class Channels {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /**
     * The event loop of the {@link Bystander}, the node that measures how another tenant's load affects heartbeats. If
     * it shared a loop with the load generator, its latency would include the generator's own work.
     */
    private static final EventLoopGroup BYSTANDER_LOOP = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("bystander", true), EpollIoHandler.newFactory());

    private Channels() {}

    static ManagedChannel open(Path certs, String namespace, int node, int port) throws IOException {
        return withToken(builder(certs, namespace, node, port), credentials(certs, namespace, node));
    }

    /** Opens a channel with the certificate, key and token in the directory {@code credentials}. */
    static ManagedChannel open(Path credentials, Path certs, int port) throws IOException {
        return withToken(builder(credentials, certs, port), credentials);
    }

    /**
     * Opens a channel that presents the client certificate but sends no bearer token. Use such a channel for etcd,
     * because etcd 3.4.23 rejects tokens that it did not issue, even if its authentication is disabled.
     */
    static ManagedChannel openWithoutToken(Path certs, String namespace, int node, int port) throws IOException {
        return builder(certs, namespace, node, port).build();
    }

    static ManagedChannel withToken(NettyChannelBuilder builder, Path credentials) throws IOException {
        Metadata headers = new Metadata();
        headers.put(
                AUTHORIZATION,
                "Bearer " + Files.readString(credentials.resolve("token.jwt")).strip());
        return builder.intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
    }

    static Path credentials(Path certs, String namespace, int node) {
        return certs.resolve(namespace).resolve("node-" + node);
    }

    private static NettyChannelBuilder builder(Path certs, String namespace, int node, int port) throws IOException {
        NettyChannelBuilder builder = builder(credentials(certs, namespace, node), certs, port);
        return namespace.equals(Bystander.NAMESPACE)
                ? builder.eventLoopGroup(BYSTANDER_LOOP).channelType(EpollSocketChannel.class)
                : builder;
    }

    static NettyChannelBuilder builder(Path credentials, Path certs, int port) throws IOException {
        return NettyChannelBuilder.forAddress("localhost", port)
                .sslContext(GrpcSslContexts.forClient()
                        .trustManager(certs.resolve("gateway/ca.pem").toFile())
                        .keyManager(
                                credentials.resolve("cert.pem").toFile(),
                                credentials.resolve("key.pem").toFile())
                        .keyStoreType("JKS") // JKS loads faster than PKCS12, whose key derivation is slow.
                        .build());
    }
}
