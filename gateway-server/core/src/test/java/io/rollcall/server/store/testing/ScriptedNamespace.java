package io.rollcall.server.store.testing;

import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.Branches;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.EndedSessions;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeMap;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.RegistryStore.Limits;
import io.rollcall.server.registry.RegistryStore.NamespaceChanges;
import io.rollcall.server.registry.SessionEnd;
import io.rollcall.server.registry.leader.LeaderConflict;
import io.rollcall.server.registry.leader.LeaderRegister;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** A test helper that generates batches of scripted or random changes to one namespace. Not thread-safe. */
public final class ScriptedNamespace {
    private static final Instant NOW = Instant.parse("2026-11-01T12:00:00.123456789Z");
    private static final List<String> UNUSUAL_STRINGS = List.of(
            "", "plain", "with \"quotes\" and 'more'", "ünïcödé 漢字 🚀", "line\nbreak\tand \\", "x".repeat(2_000));

    private final NamespaceName name;
    private final List<LogEntry> uncommitted = new ArrayList<>();
    private NamespaceState state = NamespaceState.empty(NOW);
    /** The state after each revision, used to split a batch into smaller batches. */
    private final Map<Long, NamespaceState> states = new HashMap<>();

    public ScriptedNamespace(String name) {
        this.name = new NamespaceName(name);
    }

    /** Sets the history branch (comparable to a PostgreSQL timeline) to which subsequent changes belong. */
    public ScriptedNamespace startAs(long branch) {
        state = state.startedAs(branch);
        return this;
    }

    public NamespaceName name() {
        return name;
    }

    /** Returns the state after all changes so far, including those that {@link #take} has not returned yet. */
    public NamespaceState state() {
        return state;
    }

    /** Registers a node in a new session, which ends the node's previous session, if any. */
    public ScriptedNamespace register(int id, long incarnation) {
        return put(id, incarnation, NodeStatus.ACTIVE, new NodeDetails("10.0.0.1", 5000, List.of("raft"), Map.of()));
    }

    /** Registers a node with a metadata value that is {@code bytes} bytes long. */
    public ScriptedNamespace registerLarge(int id, long incarnation, int bytes) {
        return put(
                id,
                incarnation,
                NodeStatus.ACTIVE,
                new NodeDetails("10.0.0.1", 5000, List.of("raft"), Map.of("note", "x".repeat(bytes))));
    }

    public ScriptedNamespace remove(int id) {
        Optional<SessionEnd> ended = state.node(NodeId.of(id))
                .map(node -> new SessionEnd(node.session().incarnation(), SessionEnd.Reason.REMOVED));
        return add(new Change.NodeRemoved(next(), NodeId.of(id), ended));
    }

    public ScriptedNamespace lead(int id, long term) {
        Session session = state.node(NodeId.of(id)).orElseThrow().session();
        return add(new Change.LeaderChanged(next(), new LeaderRegister(term, NodeId.of(id), session, NOW, null)));
    }

    public ScriptedNamespace raiseEpoch() {
        Bootstrap raised = new Bootstrap(state.bootstrap().epoch() + 1, null, false, false, null);
        return add(new Change.BootstrapChanged(next(), raised));
    }

    /** Erases the namespace, and returns that change as a batch. */
    public NamespaceChanges erase() {
        List<Branches.Branch> branches =
                List.of(new Branches.Branch(state.branches().current(), next()));
        state = NamespaceState.of(
                next(),
                new Bootstrap(1, null, false, false, null),
                LeaderRegister.empty(NOW),
                NodeMap.empty(),
                EndedSessions.none(),
                new Branches(branches, state.branches().current()));
        return take();
    }

    /** Makes random changes of all kinds. */
    public ScriptedNamespace changeAtRandom(Random random, int times) {
        for (int i = 0; i < times; i++) {
            int id = 1 + random.nextInt(30);
            int kind = random.nextInt(10);
            if (kind == 0) {
                conflict(random);
            } else if (kind == 1) {
                changeBootstrap(random);
            } else if (kind < 4 && state.node(NodeId.of(id)).isPresent()) {
                remove(id);
            } else {
                put(id, random.nextLong() | 1, pick(NodeStatus.values(), random), details(random));
            }
        }
        return this;
    }

    private void conflict(Random random) {
        Session leader = random.nextBoolean() ? session(random) : null;
        LeaderConflict conflict = random.nextBoolean()
                ? new LeaderConflict(1 + random.nextInt(9), NodeId.of(3), NodeId.of(4), NOW)
                : null;
        add(new Change.LeaderChanged(
                next(), new LeaderRegister(random.nextInt(99), NodeId.of(3), leader, NOW, conflict)));
    }

    private void changeBootstrap(Random random) {
        Session bootstrapNode = random.nextBoolean() ? session(random) : null;
        add(new Change.BootstrapChanged(
                next(),
                new Bootstrap(
                        state.bootstrap().epoch() + random.nextInt(3),
                        bootstrapNode,
                        random.nextBoolean(),
                        false,
                        null)));
    }

    private static Session session(Random random) {
        return new Session(
                NodeId.of(1 + random.nextInt(30)), new Incarnation(random.nextLong() | 1, random.nextBoolean()));
    }

    private static NodeDetails details(Random random) {
        return new NodeDetails(
                "host-" + random.nextInt(1_000),
                1 + random.nextInt(65_535),
                List.of(pick(UNUSUAL_STRINGS.toArray(String[]::new), random)),
                Map.of("key", pick(UNUSUAL_STRINGS.toArray(String[]::new), random)));
    }

    private static <T> T pick(T[] values, Random random) {
        return values[random.nextInt(values.length)];
    }

    private ScriptedNamespace put(int id, long incarnation, NodeStatus status, NodeDetails details) {
        Session session = new Session(NodeId.of(id), new Incarnation(incarnation, false));
        Optional<SessionEnd> ended = state.node(session.node())
                .map(node -> new SessionEnd(node.session().incarnation(), SessionEnd.Reason.REPLACED));
        long epoch = state.bootstrap().epoch();
        return add(new Change.NodeChanged(
                new Node(
                        session,
                        details,
                        status,
                        NOW,
                        epoch,
                        NOW,
                        next(),
                        NodeRole.values()[Math.floorMod(id - 1, NodeRole.values().length)],
                        TestSettings.TIMING),
                ended));
    }

    private long next() {
        return state.revision() + 1;
    }

    private ScriptedNamespace add(Change change) {
        state = change.applyTo(state);
        states.put(state.revision(), state);
        uncommitted.add(new LogEntry(change, state.bootstrap().epoch()));
        return this;
    }

    /** Returns, as one batch, the changes that were made since the previous call of this method. */
    public NamespaceChanges take() {
        NamespaceChanges changes = new NamespaceChanges(name, uncommitted, state);
        uncommitted.clear();
        return changes;
    }

    /** Splits a batch of this namespace's changes into smaller batches that fit a store's limits, as a gateway does. */
    List<NamespaceChanges> split(Limits limits, NamespaceChanges batch) {
        List<NamespaceChanges> parts = new ArrayList<>();
        List<LogEntry> part = new ArrayList<>();
        int rows = 1;
        long bytes = 0;
        for (LogEntry entry : batch.entries()) {
            boolean fits = rows + entry.rows() <= limits.rows() && bytes + entry.estimatedBytes() <= limits.bytes();
            if (!fits && !part.isEmpty()) {
                parts.add(part(part));
                part.clear();
                rows = 1;
                bytes = 0;
            }
            part.add(entry);
            rows += entry.rows();
            bytes += entry.estimatedBytes();
        }
        parts.add(part(part));
        return parts;
    }

    private NamespaceChanges part(List<LogEntry> entries) {
        long last = entries.getLast().revision();
        return new NamespaceChanges(name, entries, states.getOrDefault(last, state));
    }
}
