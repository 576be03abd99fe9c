package io.rollcall.server.registry;

import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.LeaseVerdict.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A namespace for tests, with no threads, store or clock. Each call runs one command and applies its changes
 * immediately.
 */
public final class SynchronousNamespace {
    static final Instant NOW = Instant.parse("2026-11-01T12:00:00Z");

    public LeaseTiming timing = TestSettings.TIMING;
    Instant now = NOW;
    boolean hasDisk;
    boolean isExclusive;
    BootstrapPolicy policy = BootstrapPolicy.ONCE;

    private NamespaceState state = NamespaceState.empty(NOW);
    private final List<Change> history = new ArrayList<>();
    private final List<LogEntry> entries = new ArrayList<>();

    public NamespaceState state() {
        return state;
    }

    public List<Change> history() {
        return history;
    }

    /** Returns all changes as they are stored, with their causes and times. */
    public List<LogEntry> entries() {
        return entries;
    }

    /** Makes the following changes on a new branch, as a new owner does. */
    public void startBranch(long number) {
        state = state.startedAs(number);
    }

    /** Replaces the state with that of a backup, as a restore does. */
    public void restore(NamespaceState backup) {
        state = MarkRestored.of(backup, 0, 7, now).orElseThrow().after();
    }

    public RegisterNode.Registration register(int node, long incarnation) {
        return register(node, incarnation, 0);
    }

    RegisterNode.Registration register(int node, long incarnation, long memberOfEpoch) {
        return register(node, incarnation, memberOfEpoch, NodeRole.MEMBER);
    }

    RegisterNode.Registration register(int node, long incarnation, long memberOfEpoch, NodeRole role) {
        NodeDetails details = new NodeDetails("10.0.0." + node, 5000, List.of("raft"), Map.of());
        return register(node, incarnation, memberOfEpoch, role, details);
    }

    RegisterNode.Registration register(
            int node, long incarnation, long memberOfEpoch, NodeRole role, NodeDetails details) {
        return decide(new RegisterNode(
                NodeId.of(node),
                details,
                new RegisterNode.Intent(incarnation, memberOfEpoch, role, hasDisk, isExclusive),
                new RegisterNode.Settings(Registrations.UNBOUNDED, policy, timing),
                now));
    }

    NamespaceState ready(int node, long incarnation, long epoch, boolean bootstrapped) {
        return decide(new ReportReady(NodeId.of(node), incarnation, epoch, bootstrapped, hasDisk, false, now));
    }

    NamespaceState unready(int node, long incarnation, long epoch) {
        return decide(new ReportReady(NodeId.of(node), incarnation, epoch, false, hasDisk, true, now));
    }

    RequestEpoch.Result requestEpoch(int node, long incarnation, Duration connected, long probeId) {
        return decide(new RequestEpoch(NodeId.of(node), incarnation, connected, probeId, Set.of(), policy, now));
    }

    RemoveNode.Removal remove(int node, long incarnation) {
        return decide(new RemoveNode(NodeId.of(node), incarnation, RemoveNode.Kind.STOP, "", now));
    }

    RemoveNode.Removal removeAsOperator(int node) {
        return decide(new RemoveNode(NodeId.of(node), 0, RemoveNode.Kind.EVICTION, "", now));
    }

    public ReportLeader.Report report(int reporter, long incarnation, int leader, long term) {
        return decide(new ReportLeader(NodeId.of(reporter), incarnation, NodeId.of(leader), term, now, false));
    }

    NamespaceState withdraw(int node, long incarnation, long term) {
        return decide(new WithdrawLeader(NodeId.of(node), incarnation, term, now));
    }

    NamespaceState reset(boolean force, long epoch) {
        return decide(new ResetBootstrap(force, epoch, "test reset", now));
    }

    boolean applyVerdict(Kind kind, int node) {
        Session session = state.node(NodeId.of(node)).orElseThrow().session();
        return decide(new ApplyLeaseVerdicts(List.of(new LeaseVerdict(session, kind)), now)) == 1;
    }

    public void expire(int node) {
        applyVerdict(Kind.EXPIRE, node);
    }

    public void forget(int node) {
        applyVerdict(Kind.FORGET, node);
    }

    public void suspect(int node) {
        applyVerdict(Kind.SUSPECT, node);
    }

    public void recover(int node) {
        applyVerdict(Kind.RECOVER, node);
    }

    int leader() {
        return state.leaderNode().map(Node::id).map(NodeId::value).orElse(0);
    }

    static Session session(int node, long incarnation) {
        return new Session(NodeId.of(node), new Incarnation(incarnation, false));
    }

    /**
     * Runs a command and applies its changes. To verify that {@link Command#decide} is deterministic and has no side
     * effects, this method calls {@code Command.decide} twice and compares the results.
     */
    public <R> R decide(Command<R> command) {
        Draft discarded = new Draft(state);
        R firstReply = command.decide(discarded);
        Draft draft = new Draft(state);
        R reply = command.decide(draft);
        if (!reply.equals(firstReply) || !draft.entries().equals(discarded.entries())) {
            throw new AssertionError(command + " gave a different result when decided again: " + reply + " (expected: "
                    + firstReply + ")");
        }
        draft.entries().forEach(entry -> history.add(entry.change()));
        entries.addAll(draft.entries(command.causeIn(state), now));
        state = draft.state();
        return reply;
    }

    /** Registers a node under the policy {@code once}, with its ID as the incarnation. */
    public void registerAs(NodeRole role, int node, long memberOfEpoch) {
        NodeDetails details = new NodeDetails("10.0.0." + node, 5000, List.of(), Map.of());
        decide(new RegisterNode(
                NodeId.of(node),
                details,
                new RegisterNode.Intent(node, memberOfEpoch, role, hasDisk, isExclusive),
                new RegisterNode.Settings(Registrations.UNBOUNDED, BootstrapPolicy.ONCE, timing),
                now));
    }
}
