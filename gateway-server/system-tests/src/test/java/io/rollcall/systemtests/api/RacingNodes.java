package io.rollcall.systemtests.api;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.issuer.Credential;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceFutureStub;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RegisterNodeResponse;
import io.rollcall.v1.ResetBootstrapRequest;
import java.security.KeyPair;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * Registers many nodes of a namespace concurrently. Each node has its own connection, which is established before the
 * race starts.
 */
final class RacingNodes implements AutoCloseable {
    private static final int THREADS = 10;

    private final List<MemberChannel> channels = new ArrayList<>();
    private final List<GatewayServiceFutureStub> nodes = new ArrayList<>();
    private final GatewayServiceBlockingStub operator;
    private final ExecutorService executor = Executors.newFixedThreadPool(THREADS);

    /**
     * Connects nodes 1 to {@code count}. All their certificates use the same key pair, because the race needs only
     * distinct node IDs.
     */
    RacingNodes(RunningGateway gateway, DevNamespace namespace, int count) throws Exception {
        operator = GatewayServiceGrpc.newBlockingStub(
                connect(gateway, namespace.operator()).channel());
        Credential first = namespace.node(1).credential();
        KeyPair keys = new KeyPair(first.certificate().getPublicKey(), first.key());
        List<ListenableFuture<?>> connecting = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            DevCredentials credentials = namespace.mint(namespace.nodeSpec(id).keys(keys));
            nodes.add(GatewayServiceGrpc.newFutureStub(
                    connect(gateway, credentials).channel()));
            connecting.add(nodes.get(id - 1).getLeader(GetLeaderRequest.getDefaultInstance()));
            // Connect in batches. On a slow machine, connecting all nodes concurrently would exceed the handshake
            // timeout.
            if (id % THREADS == 0 || id == count) {
                Futures.allAsList(connecting).get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                connecting.clear();
            }
        }
    }

    private MemberChannel connect(RunningGateway gateway, DevCredentials credentials) throws Exception {
        MemberChannel channel = new MemberChannel(gateway, credentials.credential(), credentials.token());
        channels.add(channel);
        return channel;
    }

    /** Registers all nodes concurrently, once each. */
    List<RegisterNodeResponse> registerConcurrently(long incarnation) throws Exception {
        return concurrently(id -> register(id, incarnation));
    }

    /**
     * Registers all nodes concurrently. Each node sends its request twice, as if the first reply had been lost. Nodes
     * with odd IDs cancel the first call right after sending it. Nodes with even IDs wait for the first reply, add it
     * to the {@code lost} list, and then retry anyway.
     */
    List<RegisterNodeResponse> registerWithLostReplies(long incarnation, List<RegisterNodeResponse> lost)
            throws Exception {
        return concurrently(id -> {
            ListenableFuture<RegisterNodeResponse> first = register(id, incarnation);
            if (id % 2 == 1) {
                first.cancel(true);
                return register(id, incarnation);
            }
            return Futures.transformAsync(
                    first,
                    reply -> {
                        lost.add(reply);
                        return register(id, incarnation);
                    },
                    MoreExecutors.directExecutor());
        });
    }

    private ListenableFuture<RegisterNodeResponse> register(int id, long incarnation) {
        return nodes.get(id - 1)
                .registerNode(RegisterNodeRequest.newBuilder()
                        .setNodeId(id)
                        .setIpAddress("10.0.0.1")
                        .setPort(5000)
                        .setIncarnation(incarnation)
                        .setNodesLimit(0)
                        .build());
    }

    private List<RegisterNodeResponse> concurrently(IntFunction<ListenableFuture<RegisterNodeResponse>> call)
            throws Exception {
        CountDownLatch go = new CountDownLatch(1);
        List<Future<List<ListenableFuture<RegisterNodeResponse>>>> started = new ArrayList<>();
        for (int thread = 0; thread < THREADS; thread++) {
            int first = 1 + thread;
            started.add(executor.submit(() -> {
                List<ListenableFuture<RegisterNodeResponse>> calls = new ArrayList<>();
                go.await();
                for (int id = first; id <= nodes.size(); id += THREADS) {
                    calls.add(call.apply(id));
                }
                return calls;
            }));
        }
        go.countDown();
        List<ListenableFuture<RegisterNodeResponse>> replies = new ArrayList<>();
        for (Future<List<ListenableFuture<RegisterNodeResponse>>> calls : started) {
            replies.addAll(calls.get());
        }
        return Futures.allAsList(replies).get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /**
     * Returns the ID of the leader that the gateway has recorded. Until a node reports a leader, the gateway treats the
     * bootstrap node (the node chosen to create the cluster) as the leader (B6).
     */
    int leader() {
        return operator.getLeader(GetLeaderRequest.getDefaultInstance())
                .getLeader()
                .getNodeId();
    }

    /**
     * Forcibly resets the namespace's bootstrap state, which starts a new epoch in which a new bootstrap node is
     * chosen.
     */
    void reset() {
        operator.resetBootstrap(ResetBootstrapRequest.newBuilder()
                .setForce(true)
                .setReason("the next round")
                .build());
    }

    @Override
    public void close() throws InterruptedException {
        executor.shutdownNow();
        for (MemberChannel channel : channels) {
            channel.close();
        }
    }
}
