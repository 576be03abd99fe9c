package io.rollcall.bench;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.ManagedChannel;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.RegisterNodeRequest;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * A group of simulated nodes, numbered from 1, by default in the namespace {@value #NAMESPACE}. Each node has its own
 * connection and credentials. The TLS contexts are built by the constructor, so that they do not affect a measurement.
 */
final class Nodes implements Closeable {
    static final String NAMESPACE = "bench";

    /** The default number of registered nodes. */
    static final int DEFAULT_COUNT = 1_000;

    /** The metadata key that the benchmarks update when they need to change a node. */
    static final String RACK = "rack";

    /**
     * Gateway options with long timeouts. Most benchmark nodes send no heartbeats, and without these options the
     * gateway would suspect them of having failed.
     */
    static final List<String> LONG_TIMEOUTS = List.of("--node-timeout", "1d", "--heartbeat-interval", "1h");

    /** Gateway options that effectively disable the write and read rate limits. */
    static final List<String> UNLIMITED_RATES = List.of(
            "--quota-write-rate", "10000000", "--quota-node-write-rate", "10000000", "--quota-read-rate", "10000000");

    /** Gateway options that combine {@link #LONG_TIMEOUTS} and {@link #UNLIMITED_RATES}. */
    static final List<String> UNRESTRICTED =
            Stream.concat(LONG_TIMEOUTS.stream(), UNLIMITED_RATES.stream()).toList();

    static final long INCARNATION = 1;

    private static final int BATCH_SIZE = 32;
    private static final int CALL_TIMEOUT_SECONDS = 120;

    private final List<ManagedChannel> channels = new ArrayList<>();

    Nodes(Path certs, int port, int count) throws IOException {
        this(count, id -> Channels.open(certs, NAMESPACE, id, port));
    }

    Nodes(int count, ChannelFactory factory) throws IOException {
        for (int id = 1; id <= count; id++) {
            channels.add(factory.open(id));
        }
    }

    /** Returns nodes that present a certificate but send no token, as etcd requires. */
    static Nodes withoutTokens(Path certs, int port, int count) throws IOException {
        return new Nodes(count, id -> Channels.openWithoutToken(certs, NAMESPACE, id, port));
    }

    interface Registrar {
        /** Sends a registration, and returns a future that completes when the server acknowledges it. */
        ListenableFuture<?> register(ManagedChannel channel, int node);
    }

    interface ChannelFactory {
        ManagedChannel open(int id) throws IOException;
    }

    /** Returns the channels in order of node ID. */
    List<ManagedChannel> channels() {
        return channels;
    }

    /** Registers all nodes with a gateway. */
    void register() throws IOException, InterruptedException {
        register((_, id) -> register(id));
    }

    ListenableFuture<?> register(int id) {
        return GatewayServiceGrpc.newFutureStub(channels.get(id - 1))
                .registerNode(registration(id).setNodesLimit(0).build());
    }

    /** Registers all nodes using the given registrar. */
    void register(Registrar registrar) throws IOException, InterruptedException {
        List<ListenableFuture<?>> pending = new ArrayList<>();
        for (int id = 1; id <= channels.size(); id++) {
            pending.add(registrar.register(channels.get(id - 1), id));
            if (pending.size() == BATCH_SIZE || id == channels.size()) {
                await(Futures.allAsList(pending));
                pending.clear();
            }
        }
    }

    static void await(Future<?> reply) throws IOException, InterruptedException {
        try {
            reply.get(CALL_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IOException("a call failed: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new IOException("a call got no reply within " + CALL_TIMEOUT_SECONDS + " s", e);
        }
    }

    static RegisterNodeRequest.Builder registration(int id) {
        return registration(id, "r" + id % 40);
    }

    /**
     * Returns a registration request with two capabilities and three metadata entries. The {@link #RACK} entry is set
     * to {@code rack}.
     */
    static RegisterNodeRequest.Builder registration(int id, String rack) {
        return RegisterNodeRequest.newBuilder()
                .setNodeId(id)
                .setIpAddress("10." + (20 + id / 65_536) + "." + id / 256 % 256 + "." + id % 256)
                .setPort(5000)
                .addCapabilities("raft")
                .addCapabilities("gossip")
                .putMetadata("zone", "eu-1a")
                .putMetadata("version", "1.4.2")
                .putMetadata(RACK, rack)
                .setIncarnation(INCARNATION);
    }

    /**
     * Returns an encoded request that repeats the registration made by {@link #register()}. Unlike that registration,
     * this one asks the gateway to list all other nodes in its reply.
     *
     * @param connection the zero-based index of the node's connection
     */
    static byte[] repeatedRegistration(int connection) {
        return registration(connection + 1).build().toByteArray();
    }

    /** Returns an encoded heartbeat request for the node that uses the connection with the given zero-based index. */
    static byte[] heartbeat(int connection) {
        return HeartbeatRequest.newBuilder()
                .setNodeId(connection + 1)
                .setIncarnation(INCARNATION)
                .build()
                .toByteArray();
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        try {
            for (ManagedChannel channel : channels) {
                channel.awaitTermination(10, TimeUnit.SECONDS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
