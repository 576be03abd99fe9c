package io.rollcall.server.registry.simulation;

import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.EpochWait;
import io.rollcall.server.registry.ExpiredMember;
import io.rollcall.server.registry.MemberProcess;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.NodeProcess;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.RecordProbes;
import io.rollcall.server.registry.ReportExit;
import io.rollcall.server.registry.ReportKilled;
import io.rollcall.server.registry.ReportReady;
import io.rollcall.server.registry.RequestEpoch;
import io.rollcall.server.registry.Waits;
import io.rollcall.server.registry.simulation.SimulatedSession.Registration;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One process of a node, which follows the rules of the Java client's {@code ClusterMember}. Each step makes at most
 * one write to the storage, so a crash can fall between any two writes.
 */
final class SimulatedMember {
    /** A node's epoch file and data. Without a disk, the storage is lost with the process. */
    static final class Storage {
        long epoch;
        boolean isBootstrap;
        boolean hasBeenReady;

        @Nullable
        Cluster cluster;
    }

    /** A cluster that a bootstrap node has created. A node that joins gets the cluster of its peer. */
    record Cluster(long id, @Nullable String run) {}

    private static final int LISTEN_QUEUE = 2;

    final NodeId id;
    final boolean isEligible;
    final Storage storage;
    final SimulatedSession session;
    /** Whether the gateway has refused the ready report of a node that has never been ready. */
    boolean mustDiscard;

    private final boolean hasDisk;
    private final SimulatedGateway gateway;
    private final Random random;
    private List<NodeId> peers = List.of();
    private boolean isReporting;
    private boolean isRequesting;
    private boolean isAcknowledged;

    SimulatedMember(
            NodeId id,
            boolean isEligible,
            boolean hasDisk,
            int port,
            Storage storage,
            SimulatedGateway gateway,
            Random random) {
        this.id = id;
        this.isEligible = isEligible;
        this.hasDisk = hasDisk;
        this.storage = storage;
        this.gateway = gateway;
        this.random = random;
        this.session = new SimulatedSession(id, isEligible, hasDisk, port, gateway, random);
        declareStoredEpoch();
    }

    /** An unconfirmed bootstrap is no proof that a cluster exists, so the bootstrap node does not send its epoch. */
    private void declareStoredEpoch() {
        if (hasDisk && (storage.hasBeenReady || !storage.isBootstrap)) {
            session.memberOfEpoch = storage.epoch;
        }
    }

    void step(List<SimulatedMember> all, SafetyChecker checker) {
        if (isAcknowledged) {
            storage.hasBeenReady = true;
            if (storage.cluster != null && (session.isUnready || random.nextInt(20) == 0 || isListedAsUnready())) {
                session.isUnready = random.nextBoolean(); // B9
                reportReady(storage.cluster, checker);
            }
        } else if (storage.cluster != null) {
            reportReady(storage.cluster, checker);
        } else if (storage.isBootstrap) {
            storage.cluster = new Cluster(random.nextLong(), session.run);
        } else if (peers.isEmpty() || random.nextInt(3) == 0) {
            awaitStart();
        } else {
            // The list may be stale, and the process at that address may by now be in another cluster.
            storage.cluster = all.get(peers.get(random.nextInt(peers.size())).value()).storage.cluster;
        }
    }

    /** Follows the rules of the Java client's {@code EpochRequester}. The watch may lag, so any time is possible. */
    void requestEpoch(List<SimulatedMember> all, SafetyChecker checker) {
        if (session.isRegistered
                && !session.isCutOff
                && !session.isUnknown
                && isEligible
                && session.memberOfEpoch == 0
                && !isRequesting) {
            sendRequest(0, Set.of(), Set.of(), all, checker);
        }
    }

    /** @param unreachable the incarnations of the processes that the network separated from this node at the probe */
    private void sendRequest(
            long probeId,
            Set<NodeId> refusing,
            Set<Long> unreachable,
            List<SimulatedMember> all,
            SafetyChecker checker) {
        isRequesting = true;
        Duration connected = session.hasWaited ? TestSettings.TIMING.nodeTimeout() : Duration.ZERO;
        RequestEpoch request =
                new RequestEpoch(id, session.incarnation, connected, probeId, refusing, gateway.policy, Instant.EPOCH);
        gateway.call(
                () -> {
                    // Members that can reach the gateway return within a node timeout, so only a node that has waited
                    // for that long may take an unreachable member for one that is cut off from both.
                    // An orphaned server cannot return, so it is detected only by the probe.
                    checker.cutOffFromBoth = all.stream()
                            .filter(other -> !connected.isZero() || other.session.isOrphaned)
                            .filter(other -> other.session.isOrphaned || !sharesMachineWith(other))
                            .map(other -> other.session.listedIncarnation)
                            .filter(unreachable::contains)
                            .collect(Collectors.toSet());
                    return gateway.commit(request);
                },
                result -> {
                    isRequesting = false;
                    if (!result.toCheck().isEmpty()) {
                        reportKilled(result.toCheck(), all);
                        return;
                    }
                    result.remaining()
                            .filter(wait -> probeId == 0
                                    && result.untilProbe().isZero()
                                    && !Waits.toProbe(wait).isEmpty())
                            .ifPresent(wait -> probe(wait, all, checker));
                },
                _ -> isRequesting = false);
    }

    /** Returns whether this node is listed as waiting, and can look up the process of the other. */
    private boolean sharesMachineWith(SimulatedMember other) {
        return session.process != null
                && other.session.process != null
                && session.process.scope() == other.session.process.scope()
                && gateway.state
                        .live(id)
                        .filter(self -> self.status() == NodeStatus.ACTIVE && self.role() == NodeRole.JOINING)
                        .isPresent();
    }

    private void reportKilled(List<MemberProcess> toCheck, List<SimulatedMember> all) {
        Map<NodeId, Long> killed = toCheck.stream()
                .filter(member -> all.stream().noneMatch(it -> it.runsIn(member.process())))
                .filter(member -> !gateway.isLivingOn(member.process()))
                .collect(Collectors.toMap(
                        member -> member.session().node(),
                        member -> member.session().incarnation().number()));
        ReportKilled report = new ReportKilled(id, session.incarnation, killed, Instant.EPOCH);
        gateway.call(() -> gateway.commit(report), _ -> {}, _ -> {});
    }

    boolean runsIn(@Nullable NodeProcess process) {
        return process != null && process.equals(session.process) && !session.isOrphaned;
    }

    /** Returns whether this is a member whose client still tries to keep it registered. */
    boolean isServing() {
        return isEligible
                && storage.hasBeenReady
                && !(session.isOrphaned || session.isEvicted || session.hasEpochEnded);
    }

    void reportExit() {
        ReportExit report = new ReportExit(id, session.listedIncarnation, "", Instant.EPOCH);
        gateway.call(() -> gateway.commit(report), _ -> {}, _ -> {});
    }

    /** While there are faults, the probes sometimes follow the rules of the first release, which reports no details. */
    private void probe(EpochWait wait, List<SimulatedMember> all, SafetyChecker checker) {
        boolean isOlderClient = !gateway.isReliable && random.nextInt(4) == 0;
        Set<Long> unreachable = new HashSet<>();
        Set<NodeId> refusing = new HashSet<>();
        all.stream()
                .filter(other -> other != this && (session.isIsolated || other.session.isIsolated))
                .forEach(other -> unreachable.add(other.session.listedIncarnation));
        boolean isAnyAccepted = false;
        for (ExpiredMember member : Waits.toProbe(wait)) {
            SimulatedSession listener = all.stream()
                    .map(other -> other.session)
                    .filter(other -> other.isListening && other.port == member.port())
                    .findAny()
                    .orElse(null);
            if (listener == null) {
                refusing.add(member.session().node());
            } else if (listener.isPaused && listener.queuedConnections == LISTEN_QUEUE) {
                if (!listener.isReportedAsReached) {
                    unreachable.add(listener.listedIncarnation); // Every report was lost, or was never sent.
                }
            } else if (listener == session && session.process != null && !isOlderClient) {
                reportOwn(member);
                isAnyAccepted = true;
            } else if (listener == session || !(session.isIsolated || listener.isIsolated)) {
                listener.queuedConnections += listener.isPaused ? 1 : 0;
                if (!isOlderClient) {
                    reportReached(member, listener);
                }
                isAnyAccepted = true;
            }
        }
        if (!isAnyAccepted) {
            sendRequest(Waits.probeId(wait), isOlderClient ? Set.of() : refusing, unreachable, all, checker);
        }
    }

    private void reportOwn(ExpiredMember member) {
        Map<NodeId, Long> own =
                Map.of(member.session().node(), member.session().incarnation().number());
        gateway.call(() -> gateway.commit(new RecordProbes(id, Map.of(), own, Instant.EPOCH)), _ -> {}, _ -> {});
    }

    private void reportReached(ExpiredMember member, SimulatedSession listener) {
        long incarnation = member.session().incarnation().number();
        RecordProbes report =
                new RecordProbes(id, Map.of(member.session().node(), incarnation), Map.of(), Instant.EPOCH);
        gateway.call(
                () -> {
                    listener.isReportedAsReached |= listener.listedIncarnation == incarnation
                            && gateway.state.live(member.session()).isEmpty()
                            && gateway.state
                                    .live(id)
                                    .filter(self -> self.role() == NodeRole.JOINING)
                                    .isPresent();
                    return gateway.commit(report);
                },
                _ -> {},
                _ -> {});
    }

    private boolean isListedAsUnready() {
        return gateway.state.live(id).filter(node -> node.role().isUnready()).isPresent();
    }

    private void awaitStart() {
        Registration registration = session.latest;
        if (registration == null || !session.isRegistered) {
            return;
        }
        NamespaceState view = gateway.state;
        boolean isStored = hasDisk && storage.epoch != 0;
        if (registration.isBootstrap() && !isStored) {
            storage.epoch = registration.epoch(); // The watch may lag, so the grant may already be void.
            storage.isBootstrap = true;
        } else if (registration.registryId() == gateway.registryId
                && view.bootstrap().confirmed()
                && view.bootstrap().epoch() == (isStored ? storage.epoch : registration.epoch())) {
            peers = view.liveNodes()
                    .filter(node -> node.role() == NodeRole.MEMBER
                            && node.epoch() == view.bootstrap().epoch())
                    .filter(node -> Objects.equals(node.details().run(), session.run))
                    .map(node -> node.id())
                    .toList();
            storage.epoch = peers.isEmpty() ? storage.epoch : view.bootstrap().epoch();
        }
        declareStoredEpoch();
    }

    private void reportReady(Cluster cluster, SafetyChecker checker) {
        if (isReporting || session.isCutOff || session.isUnknown || session.latest == null) {
            return;
        }
        isReporting = true;
        boolean bootstrapped = storage.isBootstrap && !storage.hasBeenReady;
        ReportReady report = new ReportReady(
                id,
                session.latest.incarnation(),
                storage.epoch,
                bootstrapped,
                hasDisk,
                session.isUnready,
                Instant.EPOCH);
        gateway.call(
                () -> checker.onReadyAccepted(gateway.commit(report), cluster),
                _ -> {
                    isReporting = false;
                    // An acknowledgment counts only for its own session, because a later one is still joining.
                    if (session.incarnation == report.incarnationNumber()) {
                        session.memberOfEpoch = report.epoch();
                        session.isJoining = false;
                        isAcknowledged = true;
                    }
                },
                refusal -> {
                    // A node that has been ready repeats its report for as long as its session lasts.
                    mustDiscard = refusal == Refusal.EPOCH_ENDED && !storage.hasBeenReady;
                    isReporting = false;
                });
    }
}
