package io.rollcall.server.registry.simulation;

import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.ApplyLeaseVerdicts;
import io.rollcall.server.registry.LaterEpoch;
import io.rollcall.server.registry.LeaseVerdict;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeProcess;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.RecordLaterEpoch;
import io.rollcall.server.registry.RegisterNode;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.Restored.RefusedNode;
import io.rollcall.server.registry.SessionEnd;
import io.rollcall.server.registry.UpdateRestored;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Keeps one process registered, by the rules of the Java client's {@code SessionLoop}. */
final class SimulatedSession {

    record Registration(long incarnation, long epoch, boolean isBootstrap, int registryId, long revision) {}

    private record HeartbeatReply(boolean isLive, long epoch, Optional<SessionEnd.Reason> ended) {}

    long incarnation;
    long previousIncarnation;
    long memberOfEpoch;
    boolean isJoining = true;
    boolean isUnready;
    boolean isRegistered;
    boolean isEvicted;
    boolean hasEpochEnded;
    final int port;

    /** One of two names of the machine on which all ports are. Each server listens on all interfaces. */
    final String host;

    boolean isListening = true;
    final int rewindsAtStart;

    /** Whether the gateway has refused the member because it has not reached the member's epoch. */
    boolean isOfUnknownEpoch;

    /** The name of the run, which is set before the first step, or null for the unnamed run. */
    @Nullable
    String run;

    /** The process, on one of two machines, or null if the client cannot identify it. */
    @Nullable
    NodeProcess process;

    /** Whether the process has ended, but has left a child that serves on its port. */
    boolean isOrphaned;

    /** Whether the process cannot reach the gateway. */
    boolean isCutOff;

    /** Whether the process cannot reach the other nodes. */
    boolean isIsolated;

    /** Whether the process is paused. It is then also cut off, and its kernel queues only a few connections. */
    boolean isPaused;

    int queuedConnections;

    /** Whether the gateway has received a report that this process has accepted a probe. */
    boolean isReportedAsReached;

    /** Whether the node has enrolled after the restored backup, so that the gateway refuses its connections. */
    boolean isUnknown;

    /** Whether the process has run, and has been able to reach the gateway, ever since the last restore. */
    boolean isWitness;

    /** The last registry that has acknowledged the session, or refused it for a reason that a retry does not change. */
    int settledRegistry;

    /** Whether the process stopped more than a node timeout ago, so that none of its requests is still in transit. */
    boolean isLongGone;

    /** Whether the session has been connected for a whole node timeout. */
    boolean hasWaited;

    /** Whether the latest session was removed, replaced or lost with the registry, which B4 does not cover. */
    boolean isDismissed;

    /** The incarnation that the gateway accepted last. */
    long listedIncarnation;

    @Nullable
    Registration latest;

    private final NodeId id;
    private final boolean isEligible;
    private final boolean hasDisk;
    private final SimulatedGateway gateway;
    private final Random random;
    private boolean isCalling;
    private boolean isInDoubt;

    SimulatedSession(
            NodeId id, boolean isEligible, boolean hasDisk, int port, SimulatedGateway gateway, Random random) {
        this.id = id;
        this.isEligible = isEligible;
        this.hasDisk = hasDisk;
        this.port = port;
        this.gateway = gateway;
        this.random = random;
        this.host = random.nextInt(4) == 0 ? "10.0.1.1" : "10.0.0.1";
        this.incarnation = random.nextLong();
        this.previousIncarnation = incarnation;
        this.rewindsAtStart = gateway.rewinds;
        this.process = random.nextInt(4) == 0 ? null : new NodeProcess(random.nextInt(2), 1, random.nextLong());
    }

    void step() {
        if (isCalling || isCutOff || isEvicted || hasEpochEnded) {
            return;
        }
        if (isUnknown) {
            List<RefusedNode> self = List.of(new RefusedNode(id, ""));
            gateway.commit(new UpdateRestored(self, List.of(), false, Instant.EPOCH));
            gateway.restoreTimers.recordRefusals(self);
            settledRegistry = gateway.registryId;
            return;
        }
        isCalling = true;
        long session = incarnation;
        if (isRegistered || isInDoubt) {
            gateway.call(() -> heartbeat(session), this::onHeartbeat, this::onFailure);
            return;
        }
        NodeRole role = NodeRole.of(isJoining, isEligible);
        RegisterNode request = new RegisterNode(
                id,
                new NodeDetails(host, port, List.of(), Map.of()).inRun(run).inProcess(process),
                new RegisterNode.Intent(session, memberOfEpoch, isUnready ? role.asUnready() : role, hasDisk, false),
                new RegisterNode.Settings(Registrations.UNBOUNDED, gateway.policy, TestSettings.TIMING),
                Instant.EPOCH);
        gateway.call(
                () -> {
                    if (isLongGone) {
                        throw Refusal.NOT_READY.because("the request was lost");
                    }
                    if (request.intent().memberOfEpoch() == memberOfEpoch
                            && gateway.state.endedSessions().of(id, session).isEmpty()) {
                        settledRegistry = gateway.registryId;
                    }
                    RegisterNode.Registration reply = register(request);
                    SimulatedSession previous = gateway.processes.put(id, this);
                    if (previous != null && previous != this) {
                        previous.isDismissed = true;
                    }
                    isDismissed = false;
                    isReportedAsReached &= listedIncarnation == session;
                    listedIncarnation = session;
                    return new Registration(
                            session,
                            reply.node().epoch(),
                            reply.isBootstrapNode(),
                            gateway.registryId,
                            reply.state().revision());
                },
                registration -> {
                    isCalling = false;
                    isRegistered = true;
                    latest = registration;
                    hasWaited = false;
                },
                this::onFailure);
    }

    /** Returns whether this process sends heartbeats for the session. */
    boolean renews(Session session) {
        return !isUnknown && session.node().equals(id) && session.incarnation().matches(incarnation);
    }

    /** Follows {@code RegistryService}. */
    private RegisterNode.Registration register(RegisterNode request) {
        try {
            return gateway.commit(request);
        } catch (RefusedException e) {
            if (e.refusal() == Refusal.EPOCH_UNKNOWN && isEligible) {
                isOfUnknownEpoch = true;
                LaterEpoch later = new LaterEpoch(request.intent().memberOfEpoch(), run);
                gateway.commit(new RecordLaterEpoch(later, gateway.policy, Instant.EPOCH));
            }
            throw e;
        }
    }

    private HeartbeatReply heartbeat(long session) {
        boolean isLive = gateway.state.live(id, session).isPresent();
        if (isLive) {
            settledRegistry = gateway.registryId;
            Session listed = gateway.state.live(id).orElseThrow().session();
            gateway.commit(new ApplyLeaseVerdicts(
                    List.of(new LeaseVerdict(listed, LeaseVerdict.Kind.RECOVER)), Instant.EPOCH));
        }
        return new HeartbeatReply(
                isLive,
                gateway.state.bootstrap().epoch(),
                gateway.state.endedSessions().of(id, session));
    }

    private void onHeartbeat(HeartbeatReply reply) {
        isCalling = false;
        SessionEnd.Reason reason = reply.ended().orElse(SessionEnd.Reason.EXPIRED);
        isEvicted = reason == SessionEnd.Reason.REPLACED || reason.isRemoval();
        hasEpochEnded = reason == SessionEnd.Reason.RESET && memberOfEpoch != 0;
        if (!reply.isLive() || latest == null || reply.epoch() > latest.epoch()) {
            previousIncarnation = incarnation;
            incarnation = random.nextLong();
            isRegistered = false;
            isInDoubt = false;
        }
    }

    private void onFailure(Refusal refusal) {
        isCalling = false;
        isInDoubt |= refusal == Refusal.SESSION_ENDED;
        hasEpochEnded = refusal == Refusal.EPOCH_ENDED;
    }
}
