package io.rollcall.cli.supervisor;

import io.rollcall.cli.supervisor.Decision.Action;
import io.rollcall.cli.supervisor.Observation.Health;
import io.rollcall.cli.supervisor.Observation.Namespace;
import io.rollcall.cli.supervisor.Observation.Server;
import io.rollcall.cli.supervisor.Observation.Session;
import io.rollcall.cli.supervisor.VolumeState.Mark;
import io.rollcall.cli.supervisor.VolumeState.Phase;
import io.rollcall.client.ClusterView;
import io.rollcall.net.HostPort;
import io.rollcall.protocol.SupervisorStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * Builds the input of one decision of node 1 at {@code db1:1}, with {@code --members 1,2,3}. By default, its server is
 * stopped, and it has been registered for ten minutes, alone, in the confirmed epoch 1.
 */
final class Situation {
    /** What the checks of a running server have shown. */
    enum Check {
        NOT_YET_PASSED,
        PASSING,
        FAILING,
        QUORUM_LOST,
        NO_QUORUM_YET
    }

    private VolumeState state = VolumeState.EMPTY;
    private boolean hasData;
    private String ca = "";

    private List<Integer> members = List.of(1, 2, 3);
    private boolean usesRecovery;
    private boolean mayAdopt;
    private boolean holdsCredentials = true;
    private boolean isEnrolled = true;

    private Session session = Session.REGISTERED;
    private Optional<Namespace> namespace = Optional.empty();
    private List<OtherNode> others = List.of();
    private long epoch = 1;
    private int bootstrapNode = 2;
    private boolean isConfirmed = true;

    private Optional<Role> role = Optional.empty();
    private Check check = Check.NOT_YET_PASSED;
    private String reportedCluster = "";
    private OptionalLong position = OptionalLong.empty();
    private Optional<Recovery> recovery = Optional.empty();
    private Duration uptime = Duration.ofMinutes(10);

    static Situation emptyNode() {
        return new Situation();
    }

    static Situation member() {
        return volume(Phase.MEMBER);
    }

    /** Returns a node with data of the cluster "a", and with the CA "ca". */
    static Situation volume(Phase phase) {
        Situation situation = emptyNode().withData().ca("ca");
        situation.state = VolumeState.EMPTY.usedBy("node/1", "db1").in(phase, new Cluster(1, "a", ""));
        return situation;
    }

    Situation withData() {
        hasData = true;
        return this;
    }

    Situation withoutData() {
        hasData = false;
        return this;
    }

    Situation ca(String fingerprint) {
        ca = fingerprint;
        return this;
    }

    Situation marked(Mark mark) {
        state = state.with(mark, true);
        return this;
    }

    Situation lastUsedBy(String node, String host) {
        state = state.usedBy(node, host);
        return this;
    }

    Situation serverCluster(String id) {
        state = state.in(state.phase(), state.cluster().learn(id));
        return this;
    }

    Situation remembers(Map<Integer, String> peers) {
        state = state.withPeers(peers);
        return this;
    }

    Situation lists(Integer... ids) {
        members = List.of(ids);
        return this;
    }

    Situation withoutList() {
        return lists();
    }

    /** Sets {@code --position}, as for Galera. */
    Situation withRecovery() {
        usesRecovery = true;
        return this;
    }

    Situation withAdopt() {
        mayAdopt = true;
        return this;
    }

    Situation credentialsElsewhere() {
        holdsCredentials = false;
        return this;
    }

    Situation externalCredentials() {
        isEnrolled = false;
        return this;
    }

    Situation session(Session current) {
        session = current;
        return this;
    }

    /** The node has not registered yet, but has read its namespace's bootstrap policy. */
    Situation findsPolicy(String policy) {
        session = Session.NONE;
        namespace = Optional.of(new Namespace(epoch, policy));
        return this;
    }

    Situation sees(OtherNode... nodes) {
        others = List.of(nodes);
        return this;
    }

    Situation inEpoch(long current) {
        epoch = current;
        return this;
    }

    Situation grantHeldBy(int id) {
        bootstrapNode = id;
        isConfirmed = false;
        return this;
    }

    Situation bootstrappedBy(int id) {
        bootstrapNode = id;
        return this;
    }

    Situation runs(Role startedAs, Check outcome) {
        role = Optional.of(startedAs);
        check = outcome;
        return this;
    }

    Situation reportsCluster(String id) {
        reportedCluster = id;
        return this;
    }

    /** The position command has just finished. */
    Situation readsPosition(long value) {
        usesRecovery = true;
        state = state.with(Mark.OFFERED, true);
        position = OptionalLong.of(value);
        return this;
    }

    /** The node has confirmed the same round as {@link OtherNode#offering}. */
    Situation hasOffered(long value) {
        usesRecovery = true;
        state = state.with(Mark.OFFERED, true);
        recovery = Optional.of(new Recovery(new Recovery.Offer(1, value, 1, 3), false, ""));
        return this;
    }

    Situation afterSeconds(int seconds) {
        uptime = Duration.ofSeconds(seconds);
        return this;
    }

    VolumeState state() {
        return state;
    }

    Decision decide() {
        var options = new MemberOptions(members, usesRecovery, mayAdopt, holdsCredentials, isEnrolled);
        var self = new MemberRules.Self(1, "node/1", new HostPort("db1", 1), options);
        var previous = new Decision(
                Action.WAIT,
                "",
                state,
                SupervisorStatus.of(Map.of()),
                role,
                Optional.empty(),
                recovery,
                "",
                Duration.ZERO,
                false);
        Optional<ClusterView> view = session == Session.REGISTERED
                ? Optional.of(OtherNode.view(others, epoch, bootstrapNode, isConfirmed))
                : Optional.empty();
        Optional<Server> server = role.map(startedAs -> new Server(startedAs, health()));
        var now = new Observation(hasData, ca, session, namespace, view, server, position, uptime, new UUID(2, 1));
        return MemberRules.decide(self, previous, now);
    }

    private Health health() {
        boolean hasPassed = check != Check.NOT_YET_PASSED && check != Check.NO_QUORUM_YET;
        boolean hasLostQuorum = check == Check.QUORUM_LOST || check == Check.NO_QUORUM_YET;
        String failure = check == Check.FAILING ? "disk full" : "";
        return new Health(
                hasPassed, check == Check.PASSING, hasLostQuorum, reportedCluster, OptionalLong.empty(), failure);
    }
}
