package io.rollcall.server.registry;

import com.google.common.base.Splitter;
import io.rollcall.protocol.SupervisorStatus;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.health.ClusterHealth;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Plays histories through the registry's commands. A step such as "crash 1 2" takes one second for each node. */
abstract class HealthHistory {
    static final Map<String, String> SUPERVISED = Map.of(SupervisorStatus.RECOVERY_KEY, SupervisorStatus.BY_MAJORITY);

    final SynchronousNamespace alpha = new SynchronousNamespace();
    final Map<Integer, Long> sessions = new HashMap<>();
    final Map<Session, Instant> disconnected = new HashMap<>();

    /** What each epoch's run would excuse if it finished. */
    final Map<Long, ExcuseEarlierRuns> runs = new HashMap<>();

    Map<String, String> metadata = Map.of();
    List<String> capabilities = List.of();

    @Nullable
    String run;

    Machine machine = Machine.UNKNOWN;
    long lastSession;

    ClusterHealth play(String history) {
        for (String step : Splitter.on(", ").split(history)) {
            List<String> words = Splitter.on(' ').splitToList(step);
            words.stream().skip(1).forEach(number -> apply(words.getFirst(), Integer.parseInt(number)));
        }
        return health();
    }

    ClusterHealth health() {
        return new ClusterHealth(alpha.state(), true, _ -> machine, alpha.now);
    }

    private void apply(String verb, int node) {
        alpha.now = alpha.now.plusSeconds(1);
        long session = sessions.getOrDefault(node, 0L);
        long epoch = alpha.state().bootstrap().epoch();
        NamespaceState before = alpha.state();
        switch (verb) {
            case "exit" -> alpha.decide(new ReportExit(NodeId.of(node), session, "", alpha.now));
            case "throw" -> alpha.decide(new ReportExit(NodeId.of(node), session, "ValueError", alpha.now));
            case "disconnect" ->
                disconnected.put(before.live(NodeId.of(node)).orElseThrow().session(), alpha.now);
            case "etcd", "galera", "ratis", "torchrun", "wrapped", "memory" -> form(verb, node);
            case "awaitCa" -> {
                metadata = Map.of("rollcall.waiting-for", SupervisorStatus.CLUSTER_CA);
                register(node, NodeRole.JOINING);
            }
            case "restart" -> {
                Map<String, String> usual = metadata;
                metadata = new SupervisorStatus("", "", "", "", "restart", "", "", "").addTo(usual);
                register(node, NodeRole.JOINING);
                metadata = usual;
            }
            case "list" -> {
                metadata = listing(node);
                alpha.hasDisk = true;
            }
            case "update" -> alpha.register(node, session, 0, NodeRole.JOINING, details(node));
            case "return" -> {
                sessions.put(node, ++lastSession);
                alpha.register(node, lastSession, epoch, NodeRole.JOINING, details(node));
            }
            case "role" -> capabilities = List.of("role-" + node);
            case "run" -> {
                run = "seed-" + node;
                alpha.policy = BootstrapPolicy.WHEN_EMPTY;
            }
            case "finish" -> alpha.decide(runs.get((long) node));
            case "request" -> requestEpoch(node, session);
            case "elect" ->
                alpha.report(node, session, node, alpha.state().leader().term() + 1);
            case "wait" -> alpha.now = alpha.now.plusSeconds(node);
            case "join" -> register(node, NodeRole.JOINING);
            case "service" -> register(node, NodeRole.INELIGIBLE);
            case "legacy" -> {
                sessions.remove(node);
                alpha.register(node, 0);
            }
            case "ready" -> alpha.ready(node, session, epoch, false);
            case "unready" -> alpha.unready(node, session, epoch);
            case "lead" -> alpha.report(node, session, node, 7);
            case "withdraw" -> alpha.withdraw(node, session, 7);
            case "stop" -> alpha.remove(node, session);
            case "crash" -> end(node, session, RemoveNode.Kind.FAILURE, "status 137");
            case "retire" -> end(node, session, RemoveNode.Kind.RETIREMENT, "");
            case "revoke" -> end(node, 0, RemoveNode.Kind.REVOCATION, "");
            case "evict" -> alpha.removeAsOperator(node);
            case "remove" -> alpha.decide(new RemoveStoppedNode(NodeId.of(node)));
            case "reset" -> alpha.reset(true, epoch);
            case "force" -> alpha.decide(new RecoverCluster(NodeId.of(node), ++lastSession, epoch, epoch, alpha.now));
            default -> alpha.applyVerdict(LeaseVerdict.Kind.valueOf(verb.toUpperCase(Locale.ROOT)), node);
        }
        alpha.state()
                .liveMembers()
                .forEach(member -> runs.merge(
                        member.epoch(),
                        new ExcuseEarlierRuns(member.epoch(), member.details().run(), member.joinedAt()),
                        BinaryOperator.minBy(Comparator.comparing(ExcuseEarlierRuns::launch))));
        if (machine.isEphemeral() && List.of("ready", "service").contains(verb)) {
            List<NodeId> listed = before.nodes().values().stream().map(Node::id).toList();
            RecordSuccessor.newcomer(before, alpha.state(), NodeId.of(node))
                    .ifPresent(
                            newcomer -> alpha.decide(new RecordSuccessor(newcomer, listed, disconnected, alpha.now)));
        }
    }

    private void form(String kind, int size) {
        alpha.hasDisk = List.of("etcd", "galera", "ratis").contains(kind);
        capabilities = kind.equals("torchrun") ? List.of(kind) : List.of();
        metadata = switch (kind) {
            case "etcd" -> SUPERVISED;
            case "galera" -> Map.of(SupervisorStatus.RECOVERY_KEY, SupervisorStatus.BY_POSITION);
            case "wrapped" -> Map.of(SupervisorStatus.PROGRAM_KEY, "torchrun"); // A service under 'rollcall run'.
            default -> Map.of();
        };
        IntStream.rangeClosed(1, size).forEach(node -> play("join " + node + ", ready " + node));
        if (alpha.hasDisk) {
            play("lead 1");
        }
    }

    /** Requests the next epoch as a node that has waited long enough, and has reached no expired member. */
    private void requestEpoch(int node, long session) {
        long probe =
                EpochWait.in(alpha.state(), alpha.policy).map(Waits::probeId).orElse(0L);
        alpha.requestEpoch(node, session, Duration.ofDays(1), probe);
    }

    private void register(int node, NodeRole role) {
        sessions.put(node, ++lastSession);
        alpha.register(node, lastSession, 0, role, details(node));
    }

    private NodeDetails details(int node) {
        return new NodeDetails("10.0.0." + node, 5000, capabilities, metadata).inRun(run);
    }

    /**
     * Returns the metadata of a supervisor whose --members are the digits of the number, or that has none if it is 0.
     */
    private static Map<String, String> listing(int digits) {
        String members =
                digits == 0 ? "" : String.join(",", Integer.toString(digits).split(""));
        return new SupervisorStatus("", "", "", members, "", "", "", "").addTo(SUPERVISED);
    }

    private void end(int node, long session, RemoveNode.Kind kind, String failure) {
        alpha.decide(new RemoveNode(NodeId.of(node), session, kind, failure, alpha.now));
    }
}
