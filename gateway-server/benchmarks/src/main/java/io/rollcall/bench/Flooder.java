package io.rollcall.bench;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceFutureStub;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.RegisterNodeRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A program that floods the gateway with requests, as a misbehaving tenant would. It opens 64 connections, and keeps 16
 * calls (GetNodes or RegisterNode) in flight on each. A new call starts as soon as an earlier call succeeds or fails.
 * The program prints an empty line when all connections are open, and the number of replies on exit.
 */
final class Flooder {
    private static final int CONNECTIONS = 64;
    private static final int IN_FLIGHT = 16;

    private final long endNanos;
    private final AtomicLong replies = new AtomicLong();
    // Generates session ids (incarnations). Starting from the clock keeps them unique across runs.
    private final AtomicLong incarnations = new AtomicLong(System.nanoTime());

    private Flooder(Duration time) {
        this.endNanos = System.nanoTime() + time.toNanos();
    }

    /**
     * Floods the gateway with calls, and then prints the number of replies received.
     *
     * @param arguments the certificate directory, the gateway's port, and the duration in seconds
     */
    public static void main(String[] arguments) throws Exception {
        Nodes nodes = new Nodes(Path.of(arguments[0]), Integer.parseInt(arguments[1]), CONNECTIONS);
        List<ManagedChannel> channels = nodes.channels();
        channels.forEach(Flooder::connect);
        System.out.println();
        Flooder flooder = new Flooder(Duration.ofSeconds(Long.parseLong(arguments[2])));
        for (int node = 1; node <= CONNECTIONS; node++) {
            for (int callIndex = 0; callIndex < IN_FLIGHT; callIndex++) {
                flooder.call(GatewayServiceGrpc.newFutureStub(channels.get(node - 1)), node, callIndex);
            }
        }
        Thread.sleep(Math.max(0, TimeUnit.NANOSECONDS.toMillis(flooder.endNanos - System.nanoTime())));
        nodes.close();
        System.out.println(flooder.replies.get());
    }

    private static void connect(ManagedChannel channel) {
        try {
            GatewayServiceGrpc.newBlockingStub(channel).getLeader(GetLeaderRequest.getDefaultInstance());
        } catch (StatusRuntimeException e) {
            // Accept RESOURCE_EXHAUSTED, because the previous flood may have exhausted the namespace's read rate limit.
            // This call only checks that the connection is open, which a refusal also proves.
            if (e.getStatus().getCode() != Status.Code.RESOURCE_EXHAUSTED) {
                throw e;
            }
        }
    }

    /**
     * Starts a chain of calls. Each call starts when the previous call completes, until the time is up. The calls
     * alternate between GetNodes and RegisterNode.
     */
    private void call(GatewayServiceFutureStub stub, int node, int callIndex) {
        if (System.nanoTime() - endNanos > 0) {
            return;
        }
        ListenableFuture<?> call = callIndex % 2 == 0
                ? stub.getNodes(GetNodesRequest.getDefaultInstance())
                : stub.registerNode(RegisterNodeRequest.newBuilder()
                        .setNodeId(node)
                        .setIpAddress("10.20.30.40")
                        .setPort(5000)
                        .setIncarnation(incarnations.incrementAndGet())
                        .build());
        call.addListener(
                () -> {
                    replies.incrementAndGet();
                    call(stub, node, callIndex + 1);
                },
                MoreExecutors.directExecutor());
    }
}
