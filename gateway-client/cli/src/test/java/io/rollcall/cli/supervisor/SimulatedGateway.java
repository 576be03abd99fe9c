package io.rollcall.cli.supervisor;

import io.rollcall.cli.supervisor.Observation.Session;
import io.rollcall.cli.supervisor.VolumeState.Phase;
import io.rollcall.client.ClusterView;
import io.rollcall.client.Node;
import io.rollcall.client.NodeStatus;
import io.rollcall.protocol.SupervisorStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** A registry that follows B1, B3, B7 and S3, but delays, reorders and repeats what each node sees of the others. */
final class SimulatedGateway {
    private static final int IDS = 10;

    private final SplittableRandom random;
    private final Connection[] sessions = new Connection[IDS];

    /** Every entry that each node has had, where null means that it was not listed. */
    private final List<List<Node>> history = new ArrayList<>();

    long epoch = 1;
    boolean isConfirmed;
    private OptionalInt bootstrapNode = OptionalInt.empty();

    static final class Connection {
        final SimulatedMachine machine;
        final int[] seen = new int[IDS];
        long epoch;
        int otherHeartbeats;
        boolean isContested;
        boolean isSuspected;
        boolean isReady;
        SupervisorStatus status;

        Connection(SimulatedMachine machine) {
            this.machine = machine;
        }

        boolean sendsHeartbeats() {
            return machine.isConnected && machine.run != null && machine.run.connection == this;
        }
    }

    SimulatedGateway(SplittableRandom random) {
        this.random = random;
        for (int id = 0; id < IDS; id++) {
            history.add(new ArrayList<>(Collections.singletonList(null)));
        }
    }

    Session call(Connection caller) {
        SimulatedMachine machine = caller.machine;
        Connection listed = sessions[machine.id];
        long claimed = machine.state.phase() == Phase.BOOTSTRAPPING
                ? 0
                : machine.state.cluster().epoch();
        if (!machine.isConnected) {
            return caller.isContested ? Session.CONTESTED : Session.UNAVAILABLE;
        } else if (machine.isKeyReplaced) {
            return Session.LOCKED_OUT;
        } else if (claimed != 0 && claimed < epoch) {
            return Session.EPOCH_ENDED;
        }
        caller.isContested = listed != null && listed != caller && !listed.isSuspected && listed.epoch == epoch;
        if (caller.isContested) {
            caller.otherHeartbeats += listed.sendsHeartbeats() ? random.nextInt(2) : 0;
            return caller.otherHeartbeats < 2 ? Session.CONTESTED : Session.DUPLICATE;
        }
        if (listed != caller || caller.epoch != epoch) {
            leave(listed);
            register(caller);
        }
        return Session.REGISTERED;
    }

    private void register(Connection caller) {
        sessions[caller.machine.id] = caller;
        caller.epoch = epoch;
        caller.status = null;
        Arrays.setAll(caller.seen, id -> history.get(id).size() - 1);
        if (bootstrapNode.isEmpty()) {
            bootstrapNode = OptionalInt.of(caller.machine.id);
        }
    }

    void leave(Connection session) {
        if (session != null && sessions[session.machine.id] == session) {
            sessions[session.machine.id] = null;
            unlist(session.machine.id);
            if (!isConfirmed && bootstrapNode.equals(OptionalInt.of(session.machine.id))) {
                epoch++;
                bootstrapNode = OptionalInt.empty();
            }
        }
    }

    void publish(Connection session, SupervisorStatus status, boolean isReady) {
        if (session.isSuspected || isReady != session.isReady || !status.equals(session.status)) {
            session.status = status;
            session.isReady = isReady;
            session.isSuspected = false;
            isConfirmed |= isReady;
            list(session.machine.id, session.machine.host, status, isReady, NodeStatus.ACTIVE, epoch);
        }
    }

    void sweep(int id) {
        Connection session = sessions[id];
        if (session != null && !session.isSuspected && !session.sendsHeartbeats()) {
            session.isSuspected = true;
            SupervisorStatus status = Objects.requireNonNullElse(session.status, SupervisorStatus.of(Map.of()));
            list(id, session.machine.host, status, session.isReady, NodeStatus.SUSPECTED, session.epoch);
        }
    }

    boolean listsAsReady(SimulatedMachine machine) {
        Connection session = sessions[machine.id];
        return session != null
                && session.machine == machine
                && session.sendsHeartbeats()
                && session.isReady
                && !session.isSuspected;
    }

    void list(int id, String host, SupervisorStatus status, boolean isReady, NodeStatus lease, long inEpoch) {
        history.get(id)
                .add(new Node(
                        id,
                        host,
                        1,
                        List.of(),
                        status.addTo(Map.of()),
                        lease,
                        Instant.EPOCH,
                        Instant.EPOCH,
                        1,
                        1,
                        inEpoch,
                        !isReady,
                        false,
                        true,
                        Optional.empty(),
                        Optional.empty()));
    }

    void unlist(int id) {
        history.get(id).add(null);
    }

    void rewind(Connection reader) {
        Arrays.setAll(reader.seen, id -> Math.max(0, reader.seen[id] - random.nextInt(8)));
    }

    ClusterView view(Connection reader, boolean isCurrent) {
        SortedMap<Integer, Node> nodes = new TreeMap<>();
        for (int id = 0; id < IDS; id++) {
            List<Node> entries = history.get(id);
            reader.seen[id] = isCurrent ? entries.size() - 1 : random.nextInt(reader.seen[id], entries.size());
            if (entries.get(reader.seen[id]) != null) {
                nodes.put(id, entries.get(reader.seen[id]));
            }
        }
        return new ClusterView(
                nodes,
                OptionalInt.empty(),
                0,
                Optional.empty(),
                epoch,
                bootstrapNode,
                isConfirmed,
                null,
                Optional.empty());
    }
}
