package io.rollcall.server.registry.simulation;

import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.RecordGrantReceipt;
import io.rollcall.server.registry.RegisterNode;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.ReportLeader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Simulates three nodes with their own legacy stubs, which send no incarnation and restart within their leases. Checks
 * that the grant is repeated while its reply may have been lost, and never once it could create a second cluster (B1).
 */
final class LegacyTrial {
    private static final int NODES = 3;
    private static final int STEPS = 200;

    private final long seed;
    private final Random random;
    private final SimulatedGateway gateway;
    private final List<Process> processes = new ArrayList<>();
    private NodeId holder;
    private boolean hasHolderSentHeartbeat;
    private boolean hasHolderRestarted;

    private static final class Process {
        final NodeId id;
        boolean isRegistered;
        boolean isCalling;

        Process(int id) {
            this.id = NodeId.of(id);
        }
    }

    LegacyTrial(long seed, BootstrapPolicy policy) {
        this.seed = seed;
        this.random = new Random(new Random(seed).nextLong());
        this.gateway = new SimulatedGateway(policy, random);
        for (int id = 1; id <= NODES; id++) {
            processes.add(new Process(id));
        }
    }

    /** Returns whether the holder of the grant has registered again in a running cluster. */
    boolean restartsTheHolder() {
        for (int step = 0; step < STEPS; step++) {
            int index = random.nextInt(NODES);
            int kind = random.nextInt(20);
            if (kind == 0) {
                processes.set(index, new Process(index + 1));
            } else if (kind < 9) {
                step(processes.get(index));
            } else {
                gateway.deliver();
            }
        }
        return hasHolderRestarted;
    }

    private void step(Process process) {
        if (!process.isRegistered) {
            call(process, () -> register(process.id), _ -> process.isRegistered = true);
        } else if (random.nextInt(6) == 0) {
            ReportLeader report = new ReportLeader(process.id, 0, process.id, 0, Instant.EPOCH, false);
            call(process, () -> gateway.commit(report), _ -> {});
        } else {
            call(process, () -> heartbeat(process.id), _ -> {});
        }
    }

    private <R> void call(Process process, Supplier<R> request, Consumer<R> onReply) {
        if (!process.isCalling) {
            process.isCalling = true;
            gateway.call(request, onReply.andThen(_ -> process.isCalling = false), _ -> process.isCalling = false);
        }
    }

    private Node heartbeat(NodeId id) {
        Node node = gateway.state.live(id).orElseThrow();
        hasHolderSentHeartbeat |= id.equals(holder);
        gateway.commit(new RecordGrantReceipt(node.session(), Instant.EPOCH));
        return node;
    }

    private boolean register(NodeId id) {
        boolean hasPeers = gateway.state.liveCount() > 1;
        boolean isLedByAnother =
                gateway.state.leaderNode().filter(node -> !node.id().equals(id)).isPresent();
        boolean isGranted = gateway.commit(new RegisterNode(
                        id,
                        new NodeDetails("10.0.0." + id, 5000, List.of(), Map.of()),
                        new RegisterNode.Intent(0, 0, NodeRole.MEMBER, false, false),
                        new RegisterNode.Settings(Registrations.UNBOUNDED, gateway.policy, TestSettings.TIMING),
                        Instant.EPOCH))
                .isBootstrapNode();
        holder = holder == null ? id : holder;
        boolean hasArrived = hasHolderSentHeartbeat || isLedByAnother;
        if (!id.equals(holder) || (hasPeers && hasArrived)) {
            require(!isGranted, "B1: no node is told to create a second cluster");
            hasHolderRestarted |= id.equals(holder);
        } else if (!hasArrived) {
            require(isGranted, "B1: a grant whose reply may have been lost is repeated");
        }
        return isGranted;
    }

    private void require(boolean condition, String guarantee) {
        if (!condition) {
            throw new AssertionError(guarantee + "; violated with -Drollcall.seed=" + seed + ": " + gateway.state);
        }
    }
}
