package io.rollcall.systemtests.durability;

import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RegisterNodeResponse;
import io.rollcall.v1.RemoveNodeRequest;
import io.rollcall.v1.RemoveNodeResponse;
import io.rollcall.v1.ResetBootstrapRequest;
import io.rollcall.v1.ResetBootstrapResponse;
import io.rollcall.v1.UpdateLeaderRequest;
import io.rollcall.v1.UpdateLeaderResponse;
import java.time.Duration;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A client that runs random operations until the gateway stops, and records the replies. It acts as an operator if the
 * node ID is 0, and as a node otherwise.
 */
final class RandomClient implements Runnable {
    /**
     * The status codes that a call can fail with if its reply is lost in a crash. Netty's "channel closed" error is
     * reported as UNKNOWN.
     */
    private static final Set<Status.Code> REPLY_LOST_CODES =
            Set.of(Status.Code.UNAVAILABLE, Status.Code.CANCELLED, Status.Code.UNKNOWN);

    private final RunningGateway gateway;
    private final DevCredentials credentials;
    private final int node;
    private final AcknowledgedHistory history;
    private final AtomicLong counter;
    private final Random random;
    private final AtomicBoolean stop;
    private long incarnation;

    /**
     * Creates a client.
     *
     * @param counter the source of new incarnations (session IDs) and election terms. The counter is not reset when the
     *     gateway crashes, so no value is used twice.
     */
    RandomClient(
            RunningGateway gateway,
            DevCredentials credentials,
            int node,
            AcknowledgedHistory history,
            AtomicLong counter,
            Random random,
            AtomicBoolean stop) {
        this.gateway = gateway;
        this.credentials = credentials;
        this.node = node;
        this.history = history;
        this.counter = counter;
        this.random = random;
        this.stop = stop;
    }

    @Override
    public void run() {
        try (MemberChannel channel = new MemberChannel(gateway, credentials.credential(), credentials.token())) {
            GatewayServiceBlockingStub stub = GatewayServiceGrpc.newBlockingStub(channel.channel());
            if (node > 0) {
                // If the previous registration got no reply, retry it with the same incarnation (B1).
                register(stub, history.pendingRegistration(node).orElseGet(counter::incrementAndGet));
            }
            while (!stop.get()) {
                runOperation(stub);
            }
        } catch (StatusRuntimeException e) {
            if (!REPLY_LOST_CODES.contains(e.getStatus().getCode())) {
                throw e;
            }
        } catch (Exception e) {
            throw new AssertionError("node " + node + " failed unexpectedly", e);
        }
    }

    private void runOperation(GatewayServiceBlockingStub stub) {
        if (node == 0) {
            int target = history.operationCount() + 1 + random.nextInt(20);
            await().pollInterval(Duration.ofMillis(5))
                    .pollInSameThread()
                    .until(() -> history.operationCount() >= target || stop.get());
            reset(stub);
            return;
        }
        int roll = random.nextInt(10);
        if (roll < 5 || incarnation == 0) {
            register(stub, counter.incrementAndGet());
        } else if (roll < 8) {
            reportLeader(stub);
        } else {
            remove(stub);
        }
    }

    private void register(GatewayServiceBlockingStub stub, long session) {
        history.requested(node, session);
        RegisterNodeResponse reply = stub.registerNode(RegisterNodeRequest.newBuilder()
                .setNodeId(node)
                .setIpAddress("10.0.0." + node)
                .setPort(5000)
                .setIncarnation(session)
                .build());
        history.registered(
                node,
                session,
                reply.getIsBootstrap(),
                position(reply.getRegistryId(), reply.getRevision(), reply.getEpoch()));
        incarnation = session;
    }

    private void remove(GatewayServiceBlockingStub stub) {
        history.requested(node, 0);
        RemoveNodeResponse reply = stub.removeNode(RemoveNodeRequest.newBuilder()
                .setNodeId(node)
                .setIncarnation(incarnation)
                .build());
        if (!reply.getStatus().equals("removed")) {
            throw new AssertionError("node " + node + " could not be removed: " + reply);
        }
        history.removed(node, position(reply.getRegistryId(), reply.getRevision(), reply.getEpoch()));
        incarnation = 0;
    }

    private void reportLeader(GatewayServiceBlockingStub stub) {
        long term = counter.incrementAndGet();
        UpdateLeaderResponse reply = stub.updateLeader(UpdateLeaderRequest.newBuilder()
                .setLeaderId(node)
                .setIncarnation(incarnation)
                .setTerm(term)
                .build());
        // Record the leader report only if it was accepted. The gateway can legitimately refuse the report if another
        // node has reported a higher term, or if the operator has reset the namespace's bootstrap state.
        if (reply.getStatus().equals("updated")) {
            history.leaderReported(node, term, position(reply.getRegistryId(), reply.getRevision(), reply.getEpoch()));
        }
    }

    private void reset(GatewayServiceBlockingStub stub) {
        ResetBootstrapResponse reply = stub.resetBootstrap(ResetBootstrapRequest.newBuilder()
                .setForce(true)
                .setReason("durability test")
                .build());
        history.reset(position(reply.getRegistryId(), reply.getRevision(), reply.getEpoch()));
    }

    private static AcknowledgedHistory.Position position(String registryId, long revision, long epoch) {
        return new AcknowledgedHistory.Position(registryId, revision, epoch);
    }
}
