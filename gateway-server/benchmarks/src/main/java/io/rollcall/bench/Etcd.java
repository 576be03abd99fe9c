package io.rollcall.bench;

import static com.google.common.util.concurrent.MoreExecutors.directExecutor;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.LeaseGrantRequest;
import io.rollcall.etcd.LeaseGrantResponse;
import io.rollcall.etcd.LeaseGrpc;
import io.rollcall.etcd.LeaseKeepAliveRequest;
import io.rollcall.etcd.LeaseKeepAliveResponse;
import io.rollcall.etcd.PutRequest;
import io.rollcall.etcd.WatchCreateRequest;
import io.rollcall.etcd.WatchGrpc;
import io.rollcall.etcd.WatchRequest;
import io.rollcall.etcd.WatchResponse;
import io.rollcall.net.HostPort;
import io.rollcall.server.store.etcd.EtcdAddress;
import io.rollcall.v1.RegisterNodeRequest;
import java.io.BufferedReader;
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
final class Etcd implements WatchClient {
    /** The name of the etcd executable, which is also etcd's label in the result tables. */
    static final String NAME = "etcd";

    static final String KEEP_ALIVE = "etcdserverpb.Lease/LeaseKeepAlive";

    /** The prefix of the gateway's keys in etcd. */
    static final String PREFIX = "/rollcall/";

    private static final int TTL_SECONDS = 600;
    private static final long NO_LEASE = 0;
    private static final String KEYS = Nodes.NAMESPACE + "/";
    private static final String KEYS_END = Nodes.NAMESPACE + "0"; // exclusive range end: '0' follows '/' in ASCII

    /**
     * The descriptor of etcd's Put method. It is defined by hand because the gateway's generated etcd stubs omit Put:
     * the gateway writes only in transactions.
     */
    private static final MethodDescriptor<byte[], byte[]> PUT = RawMethod.of("etcdserverpb.KV/Put", RawMethod.BYTES);

    static boolean isInstalled() {
        String path = System.getenv().getOrDefault("PATH", "");
        return Pattern.compile(File.pathSeparator)
                .splitAsStream(path)
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, NAME)));
    }

    /** Returns the first line of {@code etcd --version}. */
    static String version() throws IOException {
        try (BufferedReader output =
                new ProcessBuilder(NAME, "--version").start().inputReader()) {
            return output.lines().findFirst().orElseThrow(() -> new IOException("etcd printed no version"));
        }
    }

    static ServerProcess start(Path certs, Path dataDir) throws IOException {
        int port = ServerProcess.freePort();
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
     * Returns the command-line options for a gateway that uses etcd as its store. The gateway reads its namespaces from
     * etcd, so its configuration file lists none.
     */
    static List<String> gatewayClusterOptions(Path certs, int port) throws IOException {
        EtcdAddress address = address(certs, port);
        return List.of(
                "--config="
                        + Files.writeString(certs.resolve("gateway-on-etcd.yaml"), settingsWithoutNamespaces(certs)),
                "--store=etcd",
                "--etcd-endpoints=" + address.members().getFirst(),
                "--etcd-prefix=" + PREFIX,
                "--etcd-ca=" + address.ca().orElseThrow(),
                "--etcd-certificate=" + address.certificate().orElseThrow(),
                "--etcd-key-file=" + address.key().orElseThrow(),
                "--peer-port=0");
    }

    static String settingsWithoutNamespaces(Path certs) throws IOException {
        return Files.readString(certs.resolve("gateway.yaml")).replaceFirst("(?ms)^namespaces:.*", "");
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
    static ListenableFuture<Long> register(ManagedChannel channel, int node) {
        RegisterNodeRequest registration = Nodes.registration(node).build();
        ListenableFuture<LeaseGrantResponse> granted = LeaseGrpc.newFutureStub(channel)
                .withExecutor(directExecutor())
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build());
        return Futures.transformAsync(granted, lease -> put(channel, registration, lease.getID()), directExecutor());
    }

    /**
     * Registers the nodes in etcd. Returns one LeaseKeepAlive request for each node, which the load generator sends to
     * renew that node's lease.
     */
    static Load.Requests registerAll(Nodes nodes) throws IOException, InterruptedException {
        List<ListenableFuture<Long>> leases = new ArrayList<>();
        nodes.register((channel, node) -> {
            ListenableFuture<Long> lease = register(channel, node);
            leases.add(lease);
            return lease;
        });
        return connection -> LeaseKeepAliveRequest.newBuilder()
                .setID(Objects.requireNonNull(Futures.getUnchecked(leases.get(connection))))
                .build()
                .toByteArray();
    }

    /** Returns whether a LeaseKeepAlive response has a positive TTL, which means that the lease still exists. */
    static boolean isRenewed(byte[] reply) throws IOException {
        return LeaseKeepAliveResponse.parseFrom(reply).getTTL() > 0;
    }

    /**
     * Stores a registration in etcd, under a key that contains the node's ID and is attached to the given lease.
     * Returns a future that completes with the lease's ID.
     */
    private static ListenableFuture<Long> put(ManagedChannel channel, RegisterNodeRequest registration, long lease) {
        PutRequest request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(KEYS + registration.getNodeId()))
                .setValue(registration.toByteString())
                .setLease(lease)
                .build();
        ListenableFuture<byte[]> stored = ClientCalls.futureUnaryCall(
                channel.newCall(PUT, CallOptions.DEFAULT.withExecutor(directExecutor())), request.toByteArray());
        return Futures.transform(stored, _ -> lease, directExecutor());
    }

    @Override
    public ListenableFuture<?> publish(ManagedChannel channel, int node, String rack) {
        return put(channel, Nodes.registration(node, rack).build(), NO_LEASE);
    }

    /** Watches the keys of all nodes. */
    @Override
    public void watch(ManagedChannel channel, DeliveryRecorder deliveries) {
        WatchCreateRequest.Builder range = WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(KEYS))
                .setRangeEnd(ByteString.copyFromUtf8(KEYS_END));
        WatchGrpc.newStub(channel)
                .watch(deliveries.watcher(Etcd::racks))
                .onNext(WatchRequest.newBuilder().setCreateRequest(range).build());
    }

    private static List<String> racks(WatchResponse message) throws IOException {
        List<String> racks = new ArrayList<>();
        for (Event event : message.getEventsList()) {
            racks.add(RegisterNodeRequest.parseFrom(event.getKv().getValue()).getMetadataOrDefault(Nodes.RACK, ""));
        }
        return racks;
    }
}
