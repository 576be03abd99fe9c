package io.rollcall.bench;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Opens gRPC channels for nodes, using the credentials written by {@code scripts/dev-certs}. */
final class Channels {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private Channels() {}

    static ManagedChannel open(Path certs, String namespace, int node, int port) throws IOException {
        return open(credentials(certs, namespace, node), certs, port);
    }

    /** Opens a channel with the certificate, key and token in the directory {@code credentials}. */
    static ManagedChannel open(Path credentials, Path certs, int port) throws IOException {
        Metadata headers = new Metadata();
        headers.put(
                AUTHORIZATION,
                "Bearer " + Files.readString(credentials.resolve("token.jwt")).strip());
        return builder(credentials, certs, port)
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
    }

    /**
     * Opens a channel that presents the client certificate but sends no bearer token. Use such a channel for etcd,
     * because etcd rejects tokens that it did not issue.
     */
    static ManagedChannel openWithoutToken(Path certs, String namespace, int node, int port) throws IOException {
        return builder(credentials(certs, namespace, node), certs, port).build();
    }

    private static Path credentials(Path certs, String namespace, int node) {
        return certs.resolve(namespace).resolve("node-" + node);
    }

    private static NettyChannelBuilder builder(Path credentials, Path certs, int port) throws IOException {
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
