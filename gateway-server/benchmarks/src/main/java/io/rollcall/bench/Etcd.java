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
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Runs an etcd server for comparison with the gateway. Nodes are registered the way etcd users typically do it: each
 * node gets a lease, and a key that is attached to that lease.
 *
 * <p>The server is Debian's etcd build. It runs as a single member with TLS and client certificates, and by default
 * syncs every change to disk.
 */
final class Etcd implements RegistrationBenchmark.Registrar {
    /** The name of the etcd executable, which is also etcd's label in the result tables. */
    static final String NAME = "etcd";

    static final String KEEP_ALIVE = "etcdserverpb.Lease/LeaseKeepAlive";

    /** The prefix of the gateway's keys in etcd. */
    static final String PREFIX = "/rollcall/";

    private static final int TTL_SECONDS = 600;
    private static final String KEYS = Nodes.NAMESPACE + "/";
    private static final String KEYS_END = Nodes.NAMESPACE + "0"; // exclusive range end: '0' follows '/' in ASCII

    static boolean isInstalled() {
        String path = System.getenv().getOrDefault("PATH", "");
        return Pattern.compile(File.pathSeparator)
                .splitAsStream(path)
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, NAME)));
    }

    static ServerProcess start(Path certs, Path dataDir) throws IOException {
        return start(certs, dataDir, ServerProcess.freePort());
    }

    static ServerProcess start(Path certs, Path dataDir, int port) throws IOException {
        String url = "https://localhost:" + port;
        String peers = "http://127.0.0.1:" + ServerProcess.freePort();
        Path trusted = Files.writeString(
                certs.resolve("etcd-clients.pem"),
                Files.readString(certs.resolve(Nodes.NAMESPACE).resolve("ca.pem"))
                        + Files.readString(certs.resolve(Bystander.NAMESPACE).resolve("ca.pem")));
        return ServerProcess.of(
                List.of(
                        NAME,
                        "--name=bench",
                        "--data-dir=" + dataDir.resolve("etcd"),
                        "--listen-client-urls=" + url.replace("localhost", "127.0.0.1"),
                        "--advertise-client-urls=" + url,
                        "--listen-peer-urls=" + peers,
                        "--initial-advertise-peer-urls=" + peers,
                        "--initial-cluster=bench=" + peers,
                        "--client-cert-auth",
                        "--trusted-ca-file=" + trusted,
                        "--cert-file=" + certs.resolve("gateway/cert.pem"),
                        "--key-file=" + certs.resolve("gateway/key.pem"),
                        "--enable-grpc-gateway=false",
                        "--logger=zap",
                        "--log-level=error"),
                port);
    }

    /**
     * Returns the command-line options for a gateway that uses etcd as its store. The options set a long etcd lease
     * TTL. With this TTL, gateways wait six minutes before they rebalance namespaces, so the first gateway keeps all
     * namespaces even after a second gateway has started.
     */
    static List<String> gatewayClusterOptions(Path certs, int port) {
        EtcdAddress address = address(certs, port);
        List<String> options = new ArrayList<>(Nodes.LONG_TIMEOUTS);
        options.addAll(List.of(
                "--store=etcd",
                "--etcd-endpoints=" + address.members().get(0),
                "--etcd-prefix=" + PREFIX,
                "--etcd-ca=" + address.ca().orElseThrow(),
                "--etcd-certificate=" + address.certificate().orElseThrow(),
                "--etcd-key=" + address.key().orElseThrow(),
                "--cluster-lease-ttl=1m",
                "--peer-port=0"));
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

    /** Registers a node in etcd. Returns a future that completes with the node's lease ID. */
    @Override
    public ListenableFuture<Long> register(ManagedChannel channel, int node) {
        RegisterNodeRequest registration = Nodes.registration(node).build();
        return Futures.transformAsync(
                EtcdCalls.grant(channel, TTL_SECONDS),
                granted -> {
                    long lease = EtcdCalls.leaseOf(granted);
                    return Futures.transform(
                            put(channel, registration, lease), reply -> lease, MoreExecutors.directExecutor());
                },
                MoreExecutors.directExecutor());
    }

    /** Registers the nodes, and returns the requests that renew their leases. */
    static Load.Requests registerAll(Nodes nodes) throws IOException, InterruptedException {
        Etcd etcd = new Etcd();
        List<ListenableFuture<Long>> leases = new ArrayList<>();
        nodes.register((channel, node) -> {
            ListenableFuture<Long> lease = etcd.register(channel, node);
            leases.add(lease);
            return lease;
        });
        return connection -> EtcdCalls.keepAlive(Objects.requireNonNull(Futures.getUnchecked(leases.get(connection))));
    }

    /**
     * Stores a node's registration in etcd, under a key that contains the node's ID.
     *
     * @param lease the lease to attach the key to, or 0 for none
     */
    static ListenableFuture<byte[]> put(ManagedChannel channel, RegisterNodeRequest registration, long lease) {
        return EtcdCalls.put(channel, KEYS + registration.getNodeId(), registration.toByteString(), lease);
    }

    /** Watches the keys of all nodes. */
    static void watch(ManagedChannel channel, StreamObserver<byte[]> watcher) {
        EtcdCalls.watch(channel, KEYS, KEYS_END, watcher);
    }
}
