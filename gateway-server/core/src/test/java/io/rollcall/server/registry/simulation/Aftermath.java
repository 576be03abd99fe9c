package io.rollcall.server.registry.simulation;

import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.ApplyLeaseVerdicts;
import io.rollcall.server.registry.LeaseVerdict;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeProcess;
import io.rollcall.server.registry.Restored;
import io.rollcall.server.registry.Restored.RefusedNode;
import io.rollcall.server.registry.UpdateRestored;
import io.rollcall.server.registry.simulation.SimulatedMember.Storage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Checks that a namespace recovers by itself after the faults of a trial have stopped (B12). Unlike the trial, it has a
 * clock, and no operator. Some members keep serving for a while, during which no waiting node may get a grant. Once
 * they have ended too, a waiting node must get one within {@link #bound}.
 */
final class Aftermath {
    private static final Duration TIMEOUT = TestSettings.TIMING.nodeTimeout();
    private static final Duration TICK = TIMEOUT.dividedBy(10);

    /** A client retries a refusal within a fifth of its lease, so a waiting node can act between two attempts. */
    private static final int TICKS_PER_RETRY = 2;

    /** Allows for the pauses between a client's requests. */
    private static final Duration ROUND_TRIPS = TICK.multipliedBy(5);

    private final SimulatedGateway gateway;
    private final SafetyChecker checker;
    private final Random random;
    private final List<SimulatedMember> serving = new ArrayList<>();
    private final List<SimulatedMember> waiting = new ArrayList<>();
    private final Map<Session, Duration> renewedAt = new HashMap<>();
    private final Map<Long, Duration> registeredAt = new HashMap<>();
    private Duration now = Duration.ZERO;

    Aftermath(SimulatedGateway gateway, SafetyChecker checker, Random random) {
        this.gateway = gateway;
        this.checker = checker;
        this.random = random;
    }

    /** Throws an {@link AssertionError} if a grant comes too early or too late. */
    void check(List<SimulatedMember> members) {
        gateway.isReliable = true;
        gateway.discardDuplicates();
        List<SimulatedMember> ended = new ArrayList<>();
        for (SimulatedMember member : members) {
            (member.isServing() && random.nextBoolean() ? serving : ended).add(member);
        }
        ended.forEach(this::end);
        gateway.deliverAll();
        serving.forEach(this::reconnect);
        List<SimulatedMember> known = serving.stream().filter(this::isKnown).toList();
        startWaitingNodes(ended, members.size());

        for (int ticks = random.nextInt(random.nextBoolean() ? 30 : 200); ticks > 0 && !hasGrant(); ticks--) {
            tick();
            if (hasGrant() && known.stream().anyMatch(SimulatedMember::isServing)) {
                throw new AssertionError("B7, B11: no grant is given while a refused member keeps retrying");
            }
        }

        serving.forEach(this::end);
        serving.clear();
        Duration deadline = now.plus(bound());
        while (!hasGrant()) {
            if (now.compareTo(deadline) >= 0) {
                throw new AssertionError("B12: a waiting node gets its grant in time once the old cluster is gone");
            }
            tick();
        }
    }

    private Duration bound() {
        boolean hasRefusedNodes = gateway.state
                .bootstrap()
                .restored()
                .filter(restored -> !restored.refused().isEmpty())
                .isPresent();
        return TIMEOUT.multipliedBy(2).plus(ROUND_TRIPS).plus(hasRefusedNodes ? Restored.FORGET_AFTER : Duration.ZERO);
    }

    /** The program closes its member and lives on, exits, or is killed. */
    private void end(SimulatedMember member) {
        int way = member.session.isOrphaned ? 0 : random.nextInt(3);
        if (way == 2) {
            gateway.closed.add(new ClosedMember(member, gateway));
        } else {
            gateway.endProcessOf(member);
        }
        if (way == 1 && !member.session.isUnknown) {
            member.reportExit();
        }
        member.session.isLongGone = true;
    }

    private void reconnect(SimulatedMember member) {
        SimulatedSession session = member.session;
        session.isCutOff = false;
        session.isPaused = false;
        session.isIsolated = false;
        session.isUnknown &= gateway.state.bootstrap().restored().isPresent();
        session.isOfUnknownEpoch = false;
        for (int call = 0; call < 4; call++) {
            session.step();
            gateway.deliverAll();
        }
    }

    /** A rolled-back gateway may list a member as it was before it became ready, which is a known limitation. */
    private boolean isKnown(SimulatedMember member) {
        return member.session.isUnknown
                || member.session.isOfUnknownEpoch
                || gateway.state
                        .live(member.id, member.session.incarnation)
                        .filter(node -> node.role().isMember())
                        .filter(node ->
                                node.epoch() == gateway.state.bootstrap().epoch())
                        .isPresent();
    }

    /** A new node may have the ID, the port or the process of an ended one. There is always one with a new ID. */
    private void startWaitingNodes(List<SimulatedMember> ended, int newId) {
        for (SimulatedMember earlier : ended) {
            if (random.nextInt(3) > 0) {
                NodeId id = random.nextBoolean() ? earlier.id : NodeId.of(++newId);
                waiting.add(newNode(id, random.nextBoolean() ? earlier.session.port : 6000 + id.value()));
                NodeProcess process = earlier.session.process;
                if (gateway.isLivingOn(process) && random.nextBoolean()) {
                    waiting.getLast().session.process = process;
                }
            }
        }
        waiting.add(newNode(NodeId.of(newId + 1), 7000));
        // B12 lists a server that cannot tell that a probe has reached it as a case for an operator.
        waiting.forEach(node -> node.session.isListening = node.session.process != null);
    }

    private SimulatedMember newNode(NodeId id, int port) {
        return new SimulatedMember(id, true, false, port, new Storage(), gateway, random);
    }

    private void tick() {
        now = now.plus(TICK);
        List<SimulatedMember> running =
                Stream.concat(serving.stream(), waiting.stream()).toList();
        gateway.stopIdleProcessesWithMissedCloses(running);
        gateway.closed.forEach(ClosedMember::step);
        if (now.dividedBy(TICK) % TICKS_PER_RETRY == 0) {
            serving.forEach(member -> member.session.step());
        }
        gateway.deliverAll();
        sweep(running);
        followRestore();
        for (SimulatedMember node : waiting) {
            node.session.step();
            gateway.deliverAll();
            if (node.session.isRegistered) {
                Duration since = registeredAt.computeIfAbsent(node.session.incarnation, _ -> now);
                node.session.hasWaited = now.minus(since).compareTo(TIMEOUT) >= 0;
            }
            node.requestEpoch(running, checker);
            gateway.deliverAll();
        }
    }

    private void sweep(List<SimulatedMember> running) {
        for (Node node : gateway.state.liveNodes().toList()) {
            Session session = node.session();
            if (running.stream().anyMatch(it -> it.session.renews(session))) {
                renewedAt.put(session, now);
            }
            Duration age = now.minus(renewedAt.computeIfAbsent(session, _ -> now));
            if (age.compareTo(TIMEOUT.dividedBy(2)) >= 0) {
                LeaseVerdict.Kind kind =
                        age.compareTo(TIMEOUT) < 0 ? LeaseVerdict.Kind.SUSPECT : LeaseVerdict.Kind.EXPIRE;
                gateway.commit(new ApplyLeaseVerdicts(List.of(new LeaseVerdict(session, kind)), Instant.EPOCH));
            }
        }
    }

    private void followRestore() {
        gateway.state.bootstrap().restored().ifPresent(restored -> {
            gateway.restoreTimers.update(restored, now.toNanos());
            List<RefusedNode> forgotten = restored.refused().stream()
                    .filter(node -> gateway.restoreTimers.mayForget(node, now::minusNanos))
                    .toList();
            gateway.commit(new UpdateRestored(List.of(), forgotten, now.compareTo(TIMEOUT) >= 0, Instant.EPOCH));
        });
    }

    private boolean hasGrant() {
        Session holder = gateway.state.bootstrap().bootstrapNode();
        return holder != null && waiting.stream().anyMatch(node -> node.session.renews(holder));
    }
}
