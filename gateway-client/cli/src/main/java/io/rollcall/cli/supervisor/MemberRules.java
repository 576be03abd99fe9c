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
import io.rollcall.protocol.SupervisorStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Decides whether a member's server starts, waits, stops or is refused (S1 to S5). {@link #decide} is a pure function:
 * it performs no I/O, and reads neither a clock nor a source of randomness. Each call works on a new instance, whose
 * fields hold the decision while it is being made. The methods call each other as follows:
 *
 * <pre>
 *   decide                      refuses a wrong volume ({@link VolumeRules}), and then acts on the session's state:
 *     register                  there is no session yet
 *     withoutGateway            keeps the server running, waits, or restarts it from what the volume remembers
 *     withGateway               keeps the server running, bootstraps, or chooses the role in which to start it:
 *       findRole                joins or restarts, unless an address or a cluster is in conflict
 *         offerPosition         no member is ready, and the server needs a {@link Recovery}
 *     retire, startOver         the epoch has ended
 *     lockOut                   the node's key was refused
 *
 *   start                       precedes every start, and waits for the cluster's CA ({@link CaRules})
 *   serve                       acts on the results of a running server's health checks
 * </pre>
 *
 * <p>The documentation of {@link Phase} has a diagram of the volume's phases and their transitions.
 * {@code MemberRulesTest} has a test case for each branch of these methods.
 */
final class MemberRules {
    /**
     * How long a member waits for an unreachable gateway before it restarts its server without the gateway. The member
     * waits at all because the gateway might know a reason not to start, such as a reset of the cluster.
     */
    private static final Duration GATEWAY_WAIT = Duration.ofSeconds(10);

    /** Replaces {@link #GATEWAY_WAIT} while the gateway is only slow to respond, as when all machines boot at once. */
    private static final Duration SLOW_GATEWAY_WAIT = Duration.ofMinutes(1);

    /**
     * How long a starting server may wait for a donor (a running member that sends it the data) while all other members
     * are stopped. After that, it is stopped too, so that a recovery can begin.
     */
    private static final Duration DONOR_WAIT = Duration.ofMinutes(1);

    /**
     * A rolling restart stops the next member as soon as this supervisor tells the service manager that its start is
     * complete. If the server is not ready and the gateway is unreachable, the supervisor cannot tell whether stopping
     * another member is safe. It then waits this long before it reports the start. See {@link #isStartComplete}.
     */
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

    /**
     * The node for which the decisions are made.
     *
     * @param name such as {@code orders/node/2}
     */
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
            // Under the policy when-empty, the gateway issues a new bootstrap grant after all members have stopped. A
            // node without data could take that grant, and create a second cluster while the stopped members still have
            // the first one's data.
            if (!namespace.bootstrapPolicy().equals("once")) {
                return act(
                        Action.REFUSE,
                        "--volume needs a namespace with the bootstrap policy once, not "
                                + namespace.bootstrapPolicy());
            }
            if (now.hasData()) {
                // The data comes from a cluster that was formed without Rollcall, and is now being put under
                // supervisors (--adopt). Those supervisors start independently of each other and cannot agree on a
                // random cluster ID, so all use the fixed ID "adopted".
                state = state.in(Phase.ADOPTING, new Cluster(namespace.epoch(), "adopted", ""))
                        .with(Mark.WITHOUT_CA, true);
            }
        } else if (!state.host().equals(self.address().host())) {
            // The node's host differs from the one that the volume remembers. The member may have moved, or this volume
            // may be a copy whose original is still running. Only the gateway can tell which, so forbid a start without
            // it.
            state = state.with(Mark.NEEDS_GATEWAY, true);
        }
        // A start without the gateway uses the stored addresses of the peers. Drop those of any node that was removed
        // from --members since the last run.
        Map<Integer, String> admitted = new HashMap<>(state.peers());
        admitted.keySet().removeIf(id -> !members.admits(id));
        state = state.usedBy(self.name(), self.address().host()).withPeers(admitted);
        return act(Action.REGISTER, state.phase() == Phase.ADOPTING ? "adopting the volume's data" : "");
    }

    /**
     * Decides what to do with the server while the node has no working session with the gateway. An outage of the
     * gateway must neither stop a member nor keep it from restarting (S1).
     */
    private Decision withoutGateway() {
        // If the gateway reports another active session of this node, a copy of this volume may be running on another
        // machine. Mark the volume, so that this server stays stopped even if the gateway fails later.
        boolean isContested = now.session() == Session.CONTESTED || now.session() == Session.DUPLICATE;
        if (isContested) {
            state = state.with(Mark.NEEDS_GATEWAY, true);
        }
        if (now.server().isPresent()) {
            // Kill a server that is bootstrapping, because it already accepts writes. While the gateway is unreachable,
            // this node's lease may expire, and another node would then receive the grant and create a second cluster
            // (B3). In every other phase, the server keeps running.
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
            // The volume says that this node is bootstrapping. If the gateway has confirmed the bootstrap, perhaps just
            // before this supervisor crashed, the node becomes a member. Otherwise, if the server is stopped, its data
            // may be incomplete, so the node starts over. If the server is running but the node has lost the grant, the
            // server is killed, because it would form a second cluster.
            boolean holdsGrant =
                    isBootstrapNode && view.epoch() == state.cluster().epoch();
            if (holdsGrant && view.bootstrapConfirmed()) {
                state = state.in(Phase.MEMBER);
                // Decide again from the start, because a member is subject to more checks. For example, its data must
                // not be missing.
                return decide();
            } else if (now.server().isEmpty()) {
                return startOver();
            } else if (!holdsGrant) {
                return act(Action.ABORT, "lost the bootstrap grant; killed the server");
            }
        }
        rememberPeers();
        if (now.server().isPresent()) {
            // The server runs and the gateway accepts this node's session, so any earlier reason not to start the
            // server is gone. Clear the mark, so that the server can restart later even if the gateway is down.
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
     * Stores the other members' addresses on the volume, so that the server can restart while the gateway is down. The
     * addresses in the gateway's view normally replace the stored ones, with two exceptions:
     *
     * <ul>
     *   <li>If the view has no other member, as when the whole cluster is stopping, the stored addresses are kept.
     *   <li>A server that uses {@link Recovery} must find all members, so the address of an absent member is kept.
     * </ul>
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
        // The servers have their own ID for the cluster, and the ready members publish it in their metadata. Store that
        // ID now. The supervisor can then detect data from another cluster as soon as the first health check prints the
        // local server's ID.
        for (Peer peer : peers.ready(state.cluster())) {
            state = state.in(state.phase(), state.cluster().learn(peer.cluster().serverId()));
        }
    }

    /** Chooses the role in which to start the server, after the gateway has confirmed that the cluster exists. */
    private Decision findRole() {
        Optional<Decision> conflict = checkAddress().or(this::checkCluster);
        if (conflict.isPresent()) {
            return conflict.get();
        }
        if (state.phase() == Phase.FORCING) {
            // The phase FORCING begins with 'rollcall volume recover', and ends when this server first passes a check.
            // No other node can join the recovered cluster before that check. If the cluster nevertheless has another
            // member, the check has already happened, and this volume must be an old snapshot from before it.
            return peers.members(state.cluster()).findAny().isEmpty() ? start(Role.FORCE) : retire(Phase.COPY);
        }
        List<Peer> ready = peers.ready(state.cluster());
        if (state.phase() == Phase.NEW && !ready.isEmpty()) {
            state = state.in(Phase.JOINING, ready.getFirst().cluster());
            rememberPeers();
        }
        // A recovery waits until every member has published the position of its data. In the phase ADOPTING, a running
        // cluster is being put under supervisors one member at a time (--adopt). Members that have no supervisor yet
        // would never publish a position, so skip the recovery.
        boolean needsRecovery = self.options().usesRecovery() && state.phase() != Phase.ADOPTING;
        // A node with data starts even if no member is ready, unless its server needs a recovery. That also holds for a
        // node that has never been ready, because the cluster may have added it as a voter already, and may need its
        // vote for a quorum.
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
     * Refuses or delays the start if another node has this node's address (S3). Servers identify a member by its
     * address, so a new node would take that member's place. A new node can have a member's address if a configuration
     * was copied, or if the member's volume is not mounted.
     */
    private Optional<Decision> checkAddress() {
        String address = HostPort.text(self.address().host(), self.address().port());
        boolean isNewNode = !state.phase().keepsData();
        for (Peer peer : peers.supervisedAt(address)) {
            if (isNewNode && peer.isActive()) {
                String problem = "node " + peer.id() + " already has the address " + address;
                return Optional.of(act(Action.REFUSE, problem + "; correct --address, or mount that node's volume"));
            }
            // Wait instead of refusing, because the conflict may be temporary. For example, two members can exchange
            // their addresses while they are stopped.
            if (isNewNode || (peer.isAdmitted() && peer.isReady())) {
                return Optional.of(block("node " + peer.id() + " to give up the address " + address));
            }
        }
        return Optional.empty();
    }

    /**
     * Delays the start if another node belongs to a different cluster, or does not list this node in its
     * {@code --members}. A namespace can hold two clusters after the gateway was reinstalled. Joining the wrong one
     * would overwrite this node's data, and only an operator knows which one is right.
     */
    private Optional<Decision> checkCluster() {
        List<Peer> others = peers.participants().toList();
        Cluster own = state.cluster();
        // A joining node took its cluster ID from a node that claimed to be a ready member. If no ready node has that
        // ID anymore, the claim may have been false. If the loop below then finds a peer that belongs to another
        // cluster, this node may move its data aside and join again, instead of waiting for an operator.
        boolean wasMisled = state.phase() == Phase.JOINING && peers.ready(own).isEmpty();
        // If a peer's --members omits this node, a later recovery would ignore this node's writes. The node therefore
        // waits until the peer lists it. The exception is a node that has data and whose recipe uses no recovery. It
        // starts anyway, because the cluster may need its vote.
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
     * Takes part in a recovery by publishing how recent this node's data is (its position; S2). Once the other members
     * have seen the position, they rely on this server staying stopped, even if the supervisor crashes and restarts.
     * The volume therefore gets the mark {@code OFFERED} before the position is published.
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
     * Returns whether this node may publish its position. An empty directory can mean that the disk was lost, or merely
     * that the volume is not mounted. If an unmounted volume reported "no data", the recovery could choose a member
     * that lacks the latest writes. An empty directory therefore takes part only if it holds the node's credentials,
     * which proves that it is mounted, or if an operator has confirmed the loss.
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
        // A server that was restored from a backup can pass its check, although it now forms a separate cluster.
        if (!health.cluster().isEmpty() && !health.cluster().equals(cluster.serverId())) {
            return act(Action.REFUSE, VolumeRules.describeOtherCluster(health.cluster(), cluster.serverId()));
        }
        if (health.hasPassed()) {
            // When its server passes a check, the node enters the phase MEMBER. A bootstrapping node is the exception:
            // its grant may have expired while the server was starting, so it stays in BOOTSTRAPPING until the gateway
            // confirms the grant.
            Phase phase = state.phase() == Phase.BOOTSTRAPPING ? Phase.BOOTSTRAPPING : Phase.MEMBER;
            state = state.in(phase, cluster).with(Mark.OFFERED, false).with(Mark.EMPTIED, false);
        }
        if (!mustStopForRecovery(server)) {
            return act(Action.SERVE, "");
        }
        if (state.phase() == Phase.ADOPTING) {
            // While a running cluster is being put under supervisors (--adopt), its nodes skip recoveries, because some
            // members may have no supervisor yet. All members are now registered, so each has one, and this node can
            // take part in the recovery.
            state = state.in(Phase.MEMBER);
        }
        return act(Action.STOP, "no member has a quorum; stopping the server for a recovery");
    }

    /**
     * Returns whether to stop a running server for a recovery. A recovery compares how recent each member's data is,
     * which can be read only while the member's server is stopped. A server without a quorum is stopped once all
     * members are registered and none is ready. While a member is missing, no recovery could finish, so the server
     * keeps running and may regain its quorum.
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
        // A starting server needs a running member (the donor) to send it the data. If the donor stops, the starting
        // server can wait forever without reporting a lost quorum. So treat a long wait without any possible donor like
        // a lost quorum.
        boolean needsDonor = !health.hasPassed() && (server.role() == Role.JOIN || server.role() == Role.RESTART);
        boolean isStuck = needsDonor && now.uptime().minus(donorSeenAt).compareTo(DONOR_WAIT) >= 0;
        boolean isFormingCluster = state.phase() == Phase.BOOTSTRAPPING || state.phase() == Phase.FORCING;
        return canRecover && !isFormingCluster && (health.hasLostQuorum() || isStuck);
    }

    /**
     * Returns whether the server may start in the role {@code RESTART}, in which it can form a quorum with its former
     * peers. That is forbidden once this node has published its position for a recovery. The recovery may already have
     * formed the cluster again on another member, and this server and its former peers would then form a second
     * cluster.
     */
    private boolean mayRestart() {
        return (state.phase() == Phase.MEMBER || state.phase() == Phase.ADOPTING) && !state.has(Mark.OFFERED);
    }

    /**
     * Returns whether the volume reliably shows which CA the cluster uses, or that the cluster uses none. If not, the
     * node must learn that from the other members. A volume without data is not reliable, because its CA may be left
     * over from an earlier cluster.
     */
    private boolean knowsCa() {
        // A node that has never been ready may have received its CA from a dishonest node, or missed a replacement of
        // the CA. Before its server starts, the node therefore compares its CA with that of the ready members.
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

    /**
     * Starts the server in the given role, or waits if the node does not have the cluster's CA yet. Every start passes
     * through here, so that a member which has lost its CA never runs in plain text (S5).
     */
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

    /**
     * Keeps the server stopped, and publishes what the node is waiting for ({@code event}) as the reason. Also marks
     * the volume, so that the server cannot start while the gateway is unreachable. Without the mark, the supervisor
     * would start the server during a gateway outage, when it cannot see whether the event has occurred.
     */
    private Decision block(String event) {
        blockedBy = event;
        state = state.with(Mark.NEEDS_GATEWAY, true);
        return act(Action.WAIT, "waiting for " + event);
    }

    /**
     * Moves the data aside, and resets the volume to the state of a new node. This is only for a node that has never
     * been ready: it holds no acknowledged writes, so no operator has to approve.
     */
    private Decision startOver() {
        state = VolumeState.EMPTY.with(Mark.EMPTIED, state.has(Mark.EMPTIED));
        recovery = Optional.empty();
        return act(Action.START_OVER, "the cluster ended before this node was ready");
    }

    /**
     * Stops the node because the gateway has refused its key as replaced or revoked. If the gateway issued the
     * credentials, the refusal is final, and is recorded on the volume. If an external CA issued them, the revocation
     * may be part of a routine renewal, so the node may return with a new certificate.
     */
    private Decision lockOut() {
        state = state.with(Mark.NEEDS_GATEWAY, true);
        return self.options().isEnrolled()
                ? retire(Phase.LOCKED_OUT)
                : act(Action.REFUSE, "this node's certificate was revoked");
    }

    /**
     * Puts the volume into a phase in which no server may start, which makes the supervisor exit. The phase is stored
     * on the volume, so that the server also stays stopped when the supervisor is started again. The supervisor cannot
     * rely on the gateway to refuse the node then, because the gateway may be unreachable, or restored from an older
     * backup.
     */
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
        Optional<Peers> seen = now.view().map(_ -> peers);
        return new Decision(
                action, message, state, status, role, seen, recovery, missingCa, donorSeenAt, isStartComplete(action));
    }

    /**
     * Returns whether to report the start as complete to the service manager. A rolling restart stops the next member
     * after that report, so the report normally waits until this server is ready. If no other member is ready, as after
     * a stop of the whole cluster, the report is sent at once, because this server cannot become ready until more
     * members have started.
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
