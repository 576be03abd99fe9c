package io.rollcall.systemtests.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.NodeStatus;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.Relay;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** A row of {@link FaultMatrixIT}: the processes of one namespace, each with its own relay to the gateway. */
abstract class FaultSubject implements AutoCloseable {
    /** The agreement must last longer than a heartbeat interval, so that a late report cannot undo it unnoticed. */
    private static final Duration STABLE = Duration.ofSeconds(6);

    final ManagedNamespace namespace;
    final Map<Integer, ChildProcess> processes = new ConcurrentHashMap<>();
    private final Map<Integer, Relay> relays = new ConcurrentHashMap<>();
    private final Map<Integer, CountDownLatch> cuts = new ConcurrentHashMap<>();
    private Set<Long> sessions = Set.of();

    enum Fault {
        RESTART,
        CUT,
        PAUSE
    }

    FaultSubject(ManagedNamespace namespace) {
        this.namespace = namespace;
    }

    /** Starts the programs, and adds them to {@link #processes}. */
    abstract void start() throws Exception;

    /** Returns the nodes to cut off or pause. */
    List<Integer> victims() {
        return List.of(namespace.leaderId().orElseThrow());
    }

    /** Runs as soon as the fault has begun, and must not wait for a victim. */
    void duringFault(Fault fault) throws Exception {}

    /** Runs before a cut or a pause ends. */
    void whileExpired(Fault fault, List<Integer> victims) throws Exception {}

    /** Waits until the programs have done new work together, if they have any. */
    void awaitProgress() throws Exception {}

    /** Asserts that the gateway's members, readiness, leader and metadata match the state of the running programs. */
    abstract void assertAgreement() throws Exception;

    /** Returns the gateway's address for a node. A cut holds its data back and closes nothing, like lost packets. */
    final String newRelay(int id) throws IOException {
        cuts.put(id, new CountDownLatch(0));
        relays.put(id, new Relay(namespace.gatewayPort, () -> cuts.get(id).await()));
        return relays.get(id).target();
    }

    final void surviveRestart(Future<?> restarted) throws Exception {
        Set<Long> before = sessions;
        duringFault(Fault.RESTART);
        restarted.get();
        // The gateway restores every lease, so a node that never reconnects is listed for another node timeout.
        TimeUnit.SECONDS.sleep(ManagedNamespace.FAULT.toSeconds());
        awaitAgreement();
        assertThat(sessions).as("a restart ends no session (T4)").isEqualTo(before);
    }

    final void surviveExpiry(Fault fault) throws Exception {
        List<Integer> victims = victims();
        CountDownLatch cut = new CountDownLatch(1);
        for (int id : victims) {
            if (fault == Fault.CUT) {
                cuts.put(id, cut);
            } else {
                processes.get(id).pause();
            }
        }
        try {
            duringFault(fault);
            TimeUnit.SECONDS.sleep(ManagedNamespace.FAULT.toSeconds());
            namespace.awaitExpiry(victims);
            whileExpired(fault, victims);
        } finally {
            cut.countDown();
            for (int id : victims) {
                processes.get(id).resume();
            }
        }
        awaitAgreement();
    }

    final void awaitAgreement() throws Exception {
        namespace
                .poll("the gateway and the programs to agree")
                .ignoreException(GatewayException.class)
                .during(STABLE)
                .untilAsserted(() -> {
                    assertThat(namespace.epoch()).as("the epoch").isOne();
                    assertAgreement();
                    assertThat(namespace.nodes()).extracting(Node::status).containsOnly(NodeStatus.ACTIVE);
                    assertThat(namespace.observer().leader().conflict()).isEmpty();
                });
        awaitProgress();
        sessions = namespace.nodes().stream().map(Node::incarnation).collect(Collectors.toSet());
    }

    @Override
    public void close() throws IOException {
        processes.values().forEach(ChildProcess::close);
        for (Relay relay : relays.values()) {
            relay.close();
        }
        namespace.close();
    }
}
