package io.rollcall.bench;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.rollcall.net.HostPort;
import io.rollcall.server.store.etcd.EtcdAddress;
import io.rollcall.v1.RegisterNodeRequest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Registers a node in etcd as its users do: a lease, and a key that ends with it. The server is Debian's, one member, with
 * TLS and client certificates, and flushes each change to the disk as it always does.
 */
final class Etcd implements Registrations.Registering {
    private static final String PROGRAM = "etcd";
    /** Of a gateway's keys. */
    static final String PREFIX = "/rollcall/";

    private static final int TTL_SECONDS = 600;
    private static final String KEYS = Nodes.NAMESPACE + "/";
    private static final String KEYS_END = Nodes.NAMESPACE + "0"; // the character after the slash

    static boolean isInstalled() {
        String path = System.getenv().getOrDefault("PATH", "");
        return Pattern.compile(File.pathSeparator)
                .splitAsStream(path)
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, PROGRAM)));
    }

    static ServerProcess start(Path certs, Path dataDir) throws IOException {
        int port = ServerProcess.freePort();
        String url = "https://localhost:" + port;
        String peers = "http://127.0.0.1:" + ServerProcess.freePort();
        return ServerProcess.of(
                List.of(
                        PROGRAM,
                        "--name=bench",
                        "--data-dir=" + dataDir.resolve("etcd"),
                        "--listen-client-urls=" + url.replace("localhost", "127.0.0.1"),
                        "--advertise-client-urls=" + url,
                        "--listen-peer-urls=" + peers,
                        "--initial-advertise-peer-urls=" + peers,
                        "--initial-cluster=bench=" + peers,
                        "--client-cert-auth",
                        "--trusted-ca-file=" + certs.resolve("bench/ca.pem"),
                        "--cert-file=" + certs.resolve("gateway/cert.pem"),
                        "--key-file=" + certs.resolve("gateway/key.pem"),
                        "--logger=zap",
                        "--log-level=error"),
                port);
    }

    /** Returns the options of a gateway that keeps its registry there. */
    static List<String> asStore(Path certs, int port) {
        EtcdAddress address = address(certs, port);
        return List.of(
                "--store",
                "etcd",
                "--etcd-endpoints",
                address.members().get(0).toString(),
                "--etcd-prefix",
                PREFIX,
                "--etcd-ca",
                address.ca().orElseThrow().toString(),
                "--etcd-certificate",
                address.certificate().orElseThrow().toString(),
                "--etcd-key",
                address.key().orElseThrow().toString());
    }

    /** Returns the options of gateways that ask each other. The second one gets no share of the namespaces for six minutes. */
    static List<String> asSharedStore(Path certs, int port) {
        List<String> options = new ArrayList<>(asStore(certs, port));
        options.addAll(Nodes.MAY_BE_SILENT);
        options.addAll(List.of(
                "--cluster-lease=1m",
                "--peer-port=0",
                "--peer-certificate=" + certs.resolve("gateway/peer/cert.pem"),
                "--peer-key=" + certs.resolve("gateway/peer/key.pem"),
                "--peer-ca=" + certs.resolve("gateway/ca.pem")));
        return options;
    }

    static EtcdAddress address(Path certs, int port) {
        Path user = certs.resolve(Nodes.NAMESPACE).resolve("node-1");
        return new EtcdAddress(
                List.of(new HostPort("localhost", port)),
                Optional.of(certs.resolve("gateway/ca.pem")),
                Optional.of(user.resolve("cert.pem")),
                Optional.of(user.resolve("key.pem")),
                Optional.empty());
    }

    @Override
    public ListenableFuture<?> register(ManagedChannel channel, int node) {
        RegisterNodeRequest registration = Nodes.registration(node).build();
        return Futures.transformAsync(
                EtcdCalls.grant(channel, TTL_SECONDS),
                granted -> put(channel, registration, EtcdCalls.leaseOf(granted)),
                MoreExecutors.directExecutor());
    }

    /** @param lease with which the node's key ends; 0: none */
    static ListenableFuture<byte[]> put(ManagedChannel channel, RegisterNodeRequest registration, long lease) {
        return EtcdCalls.put(channel, KEYS + registration.getNodeId(), registration.toByteString(), lease);
    }

    /** Follows the keys of all nodes. */
    static void watch(ManagedChannel channel, StreamObserver<byte[]> watcher) {
        EtcdCalls.watch(channel, KEYS, KEYS_END, watcher);
    }
}
