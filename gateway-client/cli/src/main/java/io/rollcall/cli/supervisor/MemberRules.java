package io.rollcall.cli.supervisor;

import io.rollcall.cli.supervisor.Decision.Action;
import io.rollcall.cli.supervisor.Observation.Health;
import io.rollcall.cli.supervisor.Observation.Namespace;
import io.rollcall.cli.supervisor.Observation.Server;
import io.rollcall.cli.supervisor.Observation.Session;
import io.rollcall.cli.supervisor.Peers.Peer;
import io.rollcall.cli.supervisor.VolumeState.Mark;
import io.rollcall.cli.supervisor.VolumeState.Phase;
import io.rollcall.client.ClusterView;
import io.rollcall.net.HostPort;
import io.rollcall.process.SupervisorStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Decides whether a member's server starts, waits, stops or is refused (S1 to S5). {@link #decide} is a pure function:
 * it performs no I/O, and reads neither a clock nor a source of randomness. An instance is the draft of one decision.
 *
 * <pre>
 *   decide                      refuses a wrong volume ({@link VolumeRules}), and then follows the session:
 *     register                  there is no session yet
 *     withoutGateway            serves, waits, or restarts a member from what its volume remembers
 *     withGateway               serves, bootstraps, or looks for a role:
 *       findRole                joins or restarts, unless an address or a cluster is in conflict
 *         offerPosition         no member is ready, and the server needs a {@link Recovery}
 *     retire, startOver         the epoch has ended
 *     lockOut                   the node's key was refused
 *
 *   start                       precedes every start, and waits for the cluster's CA ({@link CaRules})
 *   serve                       follows the checks of a running server
 * </pre>
 *
 * <p>{@link Phase} draws the transitions. {@code MemberRulesTest} has a row for each branch.
 */
final class MemberRules {
    /** How long a member waits for an unreachable gateway, which may know a reason not to start. */
    private static final Duration GATEWAY_WAIT = Duration.ofSeconds(10);

    /** The same for a gateway that has not responded yet, as when all machines boot at once. */
    private static final Duration SLOW_GATEWAY_WAIT = Duration.ofMinutes(1);

    /** How long a starting server may look for a donor while all other members are stopped. */
    private static final Duration DONOR_WAIT = Duration.ofMinutes(1);

    /** How long a serial restart waits for a member that cannot find out whether others are ready. */
    private static final Duration UNOBSERVED_START_WAIT = Duration.ofMinutes(2);

    private final Self self;
    private final MemberList members;
    private final Observation now;
    private final Peers peers;
    private VolumeState state;
    private Optional<Role> role;
    private Optional<Recovery> recovery;
    private Duration donorSeenAt;
    private String blockedBy = "";
    private String missingCa = "";

    /** @param name such as {@code orders/node/2} */
    record Self(int id, String name, HostPort address, MemberOptions options) {}

    private MemberRules(Self self, Decision previous, Observation now) {
        this.self = self;
        this.members = new MemberList(self.options().members());
        this.now = now;
        this.peers = now.view().map(view -> Peers.in(view, self.id(), members)).orElse(Peers.NONE);
        this.state = previous.state();
        this.role = now.server().map(Server::role);
        this.recovery = now.position().isPresent()
                ? Optional.of(beginRecovery(now.position().getAsLong()))
                : previous.recovery();
        this.donorSeenAt = previous.donorSeenAt();
    }

    static Decision decide(Self self, Decision previous, Observation now) {
        return new MemberRules(self, previous, now).decide();
    }

    private Decision decide() {
        if (!state.isOwnedBy(self.name())) {
            return act(Action.REFUSE, VolumeRules.describeOtherOwner(state, self.name()));
        }
        Optional<String> refusal =
                VolumeRules.findRefusal(state, now.hasData(), self.options().mayAdopt(), members);
        if (refusal.isPresent()) {
            return act(Action.REFUSE, refusal.get());
        }
        return switch (now.session()) {
            case NONE -> register();
            case CONNECTING, UNAVAILABLE, CONTESTED, DUPLICATE -> withoutGateway();
            case REGISTERED -> withGateway(now.view().orElseThrow());
            case EPOCH_ENDED -> state.phase().keepsData() ? retire(Phase.ENDED) : startOver();
            case EVICTED -> act(Action.REFUSE, "this node was evicted");
            case LOCKED_OUT -> lockOut();
        };
    }

    private Decision register() {
        if (state.phase() == Phase.NEW) {
            if (now.namespace().isEmpty()) {
                return act(Action.WAIT, "");
            }
            Namespace namespace = now.namespace().get();
            // Under another policy, an empty node would create a second cluster after a full stop.
            if (!namespace.bootstrapPolicy().equals("once")) {
                return act(
                        Action.REFUSE,
                        "--volume needs a namespace with the bootstrap policy once, not "
                                + namespace.bootstrapPolicy());
            }
            if (now.hasData()) {
                // Members are adopted independently of each other, so they cannot agree on a random cluster ID.
                state = state.in(Phase.ADOPTING, new Cluster(namespace.epoch(), "adopted", ""))
                        .with(Mark.WITHOUT_CA, true);
            }
        } else if (!state.host().equals(self.address().host())) {
            state = state.with(Mark.NEEDS_GATEWAY, true); // Only the gateway can distinguish a move from a copy.
        }
        // The list may have shrunk since the last run, and a start without the gateway uses the stored addresses.
        Map<Integer, String> admitted = new HashMap<>(state.peers());
        admitted.keySet().removeIf(id -> !members.admits(id));
        state = state.usedBy(self.name(), self.address().host()).withPeers(admitted);
        return act(Action.REGISTER, state.phase() == Phase.ADOPTING ? "adopting the volume's data" : "");
    }

    /** An outage of the gateway must neither stop a member nor keep it from restarting (S1). */
    private Decision withoutGateway() {
        // Another machine may be running as this node. If the gateway then fails, this one must still not start.
        boolean isContested = now.session() == Session.CONTESTED || now.session() == Session.DUPLICATE;
        if (isContested) {
            state = state.with(Mark.NEEDS_GATEWAY, true);
        }
        if (now.server().isPresent()) {
            // The server already accepts writes, and another node receives the grant when the lease expires (B3).
            return state.phase() == Phase.BOOTSTRAPPING
                    ? act(Action.ABORT, "lost the gateway before the bootstrap was confirmed; killed the server")
                    : serve(now.server().get());
        }
        if (now.session() == Session.DUPLICATE) {
            return retire(Phase.COPY);
        }
        Duration timeout = now.session() == Session.CONNECTING ? SLOW_GATEWAY_WAIT : GATEWAY_WAIT;
        if (now.uptime().compareTo(timeout) < 0 || isContested) {
            return act(Action.WAIT, isContested ? "waiting for this node's other session to be suspected" : "");
        }
        return mayRestart() && !state.has(Mark.NEEDS_GATEWAY)
                ? start(Role.RESTART)
                : act(Action.WAIT, "waiting for the gateway");
    }

    private Decision withGateway(ClusterView view) {
        boolean isBootstrapNode = view.bootstrapNodeId().equals(OptionalInt.of(self.id()));
        if (state.phase() == Phase.BOOTSTRAPPING) {
            // A crash can lose the reply that confirmed the bootstrap, so the view decides. Without a confirmation, the
            // data of a stopped server may be incomplete, and a server that has lost the grant is a second cluster.
            boolean holdsGrant =
                    isBootstrapNode && view.epoch() == state.cluster().epoch();
            if (holdsGrant && view.bootstrapConfirmed()) {
                state = state.in(Phase.MEMBER);
                return decide(); // The rules for a member's data apply from now on.
            } else if (now.server().isEmpty()) {
                return startOver();
            } else if (!holdsGrant) {
                return act(Action.ABORT, "lost the bootstrap grant; killed the server");
            }
        }
        rememberPeers();
        if (now.server().isPresent()) {
            // The server runs and the gateway accepts its session, so any earlier objection is settled.
            state = state.with(Mark.NEEDS_GATEWAY, false);
            return serve(now.server().get());
        }
        if (view.bootstrapConfirmed()) {
            return findRole();
        }
        if (isBootstrapNode && state.phase() == Phase.NEW) {
            state = state.in(
                    Phase.BOOTSTRAPPING, new Cluster(view.epoch(), now.random().toString(), ""));
            return start(Role.BOOTSTRAP);
        }
        return act(Action.WAIT, "waiting for a ready member");
    }

    /**
     * Stores the members' addresses for a start without the gateway. Members leave the view one by one during a full
     * stop, so the last addresses are kept. A server that needs a recovery must find all members, and keeps them all.
     */
    private void rememberPeers() {
        if (state.phase() == Phase.NEW) {
            return;
        }
        Map<Integer, String> known = Peers.addresses(peers.members(state.cluster()));
        if (self.options().usesRecovery() || known.isEmpty()) {
            state.peers().forEach(known::putIfAbsent);
        }
        state = state.withPeers(known);
        // With the members' ID for the cluster, even this node's first check can reveal foreign data.
        for (Peer peer : peers.ready(state.cluster())) {
            state = state.in(state.phase(), state.cluster().learn(peer.cluster().serverId()));
        }
    }

    /** Chooses the role of a stopped server, in an epoch whose cluster exists. */
    private Decision findRole() {
        Optional<Decision> conflict = checkAddress().or(this::checkCluster);
        if (conflict.isPresent()) {
            return conflict.get();
        }
        if (state.phase() == Phase.FORCING) {
            // No node joins before the first successful check, so a member proves that this volume is an old snapshot.
            return peers.members(state.cluster()).findAny().isEmpty() ? start(Role.FORCE) : retire(Phase.COPY);
        }
        List<Peer> ready = peers.ready(state.cluster());
        if (state.phase() == Phase.NEW && !ready.isEmpty()) {
            state = state.in(Phase.JOINING, ready.get(0).cluster());
            rememberPeers();
        }
        // During an adoption, the other members may be running without a supervisor, and would never offer a position.
        boolean needsRecovery = self.options().usesRecovery() && state.phase() != Phase.ADOPTING;
        // Even a node that has never been ready may be a voter, without which no member can become ready.
        if (!ready.isEmpty() || (now.hasData() && !needsRecovery)) {
            return start(mayRestart() ? Role.RESTART : Role.JOIN);
        }
        return needsRecovery
                ? offerPosition()
                : act(
                        Action.WAIT,
                        "waiting for a ready member; start the members that have the cluster's data;"
                                + " if too few are left, 'rollcall status' shows the next step");
    }

    /**
     * Servers identify a member by its address. A new node with a member's address, as after a copied configuration or
     * a missing mount, would take that member's place (S3).
     */
    private Optional<Decision> checkAddress() {
        String address = HostPort.text(self.address().host(), self.address().port());
        boolean isNewNode = !state.phase().keepsData();
        for (Peer peer : peers.supervisedAt(address)) {
            if (isNewNode && peer.isActive()) {
                String problem = "node " + peer.id() + " already has the address " + address;
                return Optional.of(act(Action.REFUSE, problem + "; correct --address, or mount that node's volume"));
            }
            // Members can exchange their addresses while they are stopped.
            if (isNewNode || (peer.isAdmitted() && peer.isReady())) {
                return Optional.of(block("node " + peer.id() + " to give up the address " + address));
            }
        }
        return Optional.empty();
    }

    /**
     * A reinstalled gateway can list two clusters in one namespace. Joining the wrong one would overwrite this node's
     * data, and the supervisor cannot know which one is right.
     */
    private Optional<Decision> checkCluster() {
        List<Peer> others = peers.participants().toList();
        Cluster own = state.cluster();
        // A node that has followed a false claim is free again when no ready node makes that claim anymore.
        boolean wasMisled = state.phase() == Phase.JOINING && peers.ready(own).isEmpty();
        // A recovery that omits a member could lose its writes. Other servers may need this member for their quorum.
        boolean mustBeListed = self.options().usesRecovery() || !now.hasData();
        for (Peer peer : others) {
            if (peer.cluster().contradicts(own)) {
                String event = "an operator, because node " + peer.id()
                        + " belongs to another cluster; stop and rejoin whichever has the wrong data";
                return Optional.of(wasMisled && (peer.isReady() || !now.hasData()) ? startOver() : block(event));
            }
            if (mustBeListed && peer.omits(self.id())) {
                return Optional.of(block(peer.describeOmission(self.id())));
            }
            if (own.id().isEmpty() && others.stream().map(Peer::cluster).anyMatch(peer.cluster()::contradicts)) {
                return Optional.of(block("the members to agree, because node " + peer.id()
                        + " and another belong to different clusters"));
            }
        }
        return Optional.empty();
    }

    /**
     * Takes part in a recovery (S2). The others rely on this server staying stopped, even after a crash of the
     * supervisor, so the volume is marked before the position is published.
     */
    private Decision offerPosition() {
        state = state.with(Mark.OFFERED, true);
        if (recovery.isEmpty() && now.hasData()) {
            blockedBy = "its position command";
            return act(Action.READ_POSITION, "waiting for " + blockedBy);
        }
        Recovery current = recovery.orElseGet(() -> beginRecovery(Recovery.NO_DATA));
        if (!mayOffer(current)) {
            return block(
                    "its volume to be mounted; if the disk is new, stop the service and run 'rollcall volume rejoin'");
        }
        Recovery next = current.advance(
                members, peers.statuses(state.cluster()), now.random().getMostSignificantBits());
        recovery = Optional.of(next);
        return next.missing().isEmpty() ? start(Role.RECOVER) : block(next.missing());
    }

    private Recovery beginRecovery(long position) {
        return Recovery.begin(self.id(), position, now.random().getLeastSignificantBits());
    }

    /**
     * An unmounted volume looks like a lost disk, but a recovery without it could lose the latest writes. An empty
     * directory counts as a lost disk only if the node has enrolled in it, or an operator has confirmed the loss.
     */
    private boolean mayOffer(Recovery offer) {
        return offer.own().position() != Recovery.NO_DATA
                || state.phase().keepsData()
                || self.options().holdsCredentials()
                || state.has(Mark.EMPTIED);
    }

    private Decision serve(Server server) {
        Health health = server.health();
        Cluster cluster = state.cluster().learn(health.cluster());
        // A server that was restored from a backup can be healthy, but as a cluster of its own.
        if (!health.cluster().isEmpty() && !health.cluster().equals(cluster.serverId())) {
            return act(Action.REFUSE, VolumeRules.describeOtherCluster(health.cluster(), cluster.serverId()));
        }
        if (health.hasPassed()) {
            // Only the gateway can confirm a bootstrap, because the grant may have expired in the meantime.
            Phase phase = state.phase() == Phase.BOOTSTRAPPING ? Phase.BOOTSTRAPPING : Phase.MEMBER;
            state = state.in(phase, cluster).with(Mark.OFFERED, false).with(Mark.EMPTIED, false);
        }
        if (!mustStopForRecovery(server)) {
            return act(Action.SERVE, "");
        }
        if (state.phase() == Phase.ADOPTING) {
            state = state.in(Phase.MEMBER); // All members are supervised now, so none can be running unlisted.
        }
        return act(Action.STOP, "no member has a quorum; stopping the server for a recovery");
    }

    /**
     * A position can be read only from a stopped server, so servers without a quorum must stop. While a member is
     * missing, however, no recovery can finish, and the running servers may still regain their quorum.
     */
    private boolean mustStopForRecovery(Server server) {
        Map<Integer, SupervisorStatus> others = peers.statuses(state.cluster());
        boolean canRecover = self.options().usesRecovery()
                && now.view().isPresent()
                && peers.ready(state.cluster()).isEmpty()
                && others.keySet().containsAll(members.without(self.id()));
        if (!canRecover
                || others.values().stream().anyMatch(other -> other.offer().isEmpty())) {
            donorSeenAt = now.uptime();
        }
        Health health = server.health();
        // If its donor stops, a starting server can wait forever without reporting a lost quorum.
        boolean needsDonor = !health.hasPassed() && (server.role() == Role.JOIN || server.role() == Role.RESTART);
        boolean isStuck = needsDonor && now.uptime().minus(donorSeenAt).compareTo(DONOR_WAIT) >= 0;
        boolean isFormingCluster = state.phase() == Phase.BOOTSTRAPPING || state.phase() == Phase.FORCING;
        return canRecover && !isFormingCluster && (health.hasLostQuorum() || isStuck);
    }

    /** A restarted server may restore its old quorum, which would compete with a recovery that relies on its offer. */
    private boolean mayRestart() {
        return (state.phase() == Phase.MEMBER || state.phase() == Phase.ADOPTING) && !state.has(Mark.OFFERED);
    }

    /** Returns whether the volume proves which CA its cluster has. An empty one may hold the CA of an earlier cluster. */
    private boolean knowsCa() {
        // A node that has never been ready may have followed a false claim, or missed a replacement of the CA.
        boolean mustCompare = state.phase() == Phase.JOINING
                && role.isEmpty()
                && !peers.ready(state.cluster()).isEmpty();
        return now.hasData()
                && !mustCompare
                && (state.has(Mark.WITHOUT_CA) || !now.ca().isEmpty());
    }

    /** Returns what the node must wait for before it has the cluster's CA, or an empty string. */
    private String awaitCa() {
        if (now.view().isEmpty()) {
            return "the gateway, because rollcall-ca.pem is missing";
        }
        CaRules.Outcome outcome = CaRules.followMembers(self.id(), state, now.ca(), peers);
        state = outcome.state();
        missingCa = outcome.missingCa();
        return outcome.waitingFor();
    }

    /** Every start passes through here, so that a member which has lost its CA never runs in plain text (S5). */
    private Decision start(Role next) {
        boolean mayCreateCa = next == Role.BOOTSTRAP || next == Role.FORCE;
        blockedBy = mayCreateCa || knowsCa() ? "" : awaitCa();
        if (!blockedBy.isEmpty()) {
            return act(Action.WAIT, "waiting for " + blockedBy);
        }
        role = Optional.of(next);
        recovery = Optional.empty();
        donorSeenAt = now.uptime();
        String condition = now.view().isEmpty() ? ", without the gateway" : "";
        return act(Action.START, "starting node " + self.id() + " in the role " + next.label() + condition);
    }

    /** Waits, publishes the reason, and forbids a start without the gateway from now on. */
    private Decision block(String event) {
        blockedBy = event;
        state = state.with(Mark.NEEDS_GATEWAY, true);
        return act(Action.WAIT, "waiting for " + event);
    }

    /** A node that has never been ready holds no acknowledged writes, so it can begin again without an operator. */
    private Decision startOver() {
        state = VolumeState.EMPTY.with(Mark.EMPTIED, state.has(Mark.EMPTIED));
        recovery = Optional.empty();
        return act(Action.START_OVER, "the cluster ended before this node was ready");
    }

    /** An external CA also revokes certificates that it has merely superseded, so that refusal is not final. */
    private Decision lockOut() {
        state = state.with(Mark.NEEDS_GATEWAY, true);
        return self.options().isEnrolled()
                ? retire(Phase.LOCKED_OUT)
                : act(Action.REFUSE, "this node's certificate was revoked");
    }

    /** The volume remembers the refusal, because the gateway may be unreachable or restored at the next start. */
    private Decision retire(Phase reason) {
        state = state.in(reason);
        return decide();
    }

    private Decision act(Action action, String message) {
        String ca = state.has(Mark.WITHOUT_CA) ? SupervisorStatus.NO_CA : now.ca();
        SupervisorStatus status = new SupervisorStatus(
                state.cluster().id(),
                state.cluster().serverId(),
                knowsCa() ? ca : "",
                members.text(),
                role.map(Role::label).orElse(""),
                recovery.filter(this::mayOffer).map(Recovery::offer).orElse(""),
                blockedBy,
                now.server().map(server -> server.health().failure()).orElse(""));
        Optional<Peers> seen = now.view().map(view -> peers);
        return new Decision(
                action, message, state, status, role, seen, recovery, missingCa, donorSeenAt, isStartComplete(action));
    }

    /**
     * A rolling restart must not stop the next member until this one is ready. After a full stop, however, no member
     * becomes ready until the next one has started, so the start must not wait then.
     */
    private boolean isStartComplete(Action action) {
        if (action != Action.WAIT && action != Action.SERVE) {
            return false;
        } else if (now.server().filter(server -> server.health().isReady()).isPresent()) {
            return true;
        } else if (now.view().isPresent()) {
            return peers.ready(state.cluster()).isEmpty();
        }
        return now.session() == Session.NONE || now.uptime().compareTo(UNOBSERVED_START_WAIT) >= 0;
    }
}
