package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.ApplyLeaseVerdicts;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.registry.Command;
import io.rollcall.server.registry.LeaseVerdict;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.RegisterNode;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.RemoveNode;
import io.rollcall.server.registry.ReportReady;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Fills a gateway with teams, and with managed clusters whose nodes run on named machines. Needs a master key. */
public final class SampleFleet {
    public static final String DEAD_MACHINE = "db-7";
    public static final List<String> CLUSTERS_OF_DEAD_MACHINE =
            List.of("infra-config", "infra-dns", "infra-locks", "infra-queue");
    public static final String LARGE_CLUSTER = "ml-pretrain";
    public static final String SWEEP = "ml-sweep";
    public static final String FAILED_RUN = "batch-512";
    public static final String CAUSE = "CUDA out of memory";

    private static final List<String> TEAMS = List.of("data", "infra", "ml", "search", "web");
    private static final int NAMESPACES_PER_TEAM = 30;
    private static final LeaseTiming TIMING = LeaseTiming.of(Duration.ofSeconds(5), Duration.ofSeconds(15));

    private final GatewayFixture fixture;
    private final TestEnrollment enrollment;
    private final Browser admin;
    private final String csrf;
    private final Map<String, List<String>> machines = new HashMap<>();
    private final Map<String, Integer> addresses = new HashMap<>();
    private long incarnation;

    public SampleFleet(GatewayFixture fixture) throws IOException {
        this.fixture = fixture;
        this.enrollment = new TestEnrollment(fixture);
        this.admin = fixture.signedIn();
        this.csrf = admin.csrf();
    }

    /**
     * Creates 150 namespaces in five teams, with half an hour of history. One cluster has 200 nodes, a machine with
     * nodes in four clusters has died, and the last run of a sweep has crashed.
     */
    public void populate() {
        fixture.gateway.advanceWallClock(Duration.ofMinutes(-30));
        TEAMS.forEach(this::addTeam);
        addCluster("infra-config", List.of(DEAD_MACHINE, "db-8", "db-9"));
        addCluster("infra-dns", List.of("db-5", "db-6", DEAD_MACHINE));
        addCluster("infra-locks", List.of(DEAD_MACHINE));
        addCluster("infra-queue", List.of("db-6", DEAD_MACHINE, "db-8"));
        addCluster(LARGE_CLUSTER, numbered("gpu-", 1, 200));
        addNamespace(SWEEP, numbered("gpu-", 201, 4), "when-empty");
        for (String team : TEAMS) {
            long existing = machines.keySet().stream()
                    .filter(name -> name.startsWith(team + "-"))
                    .count();
            for (int i = 1; i <= NAMESPACES_PER_TEAM - existing; i++) {
                addCluster("%s-app-%02d".formatted(team, i), numbered(team + "-host-", i, i % 5 == 0 ? 0 : 3));
            }
        }
        for (String run : List.of("batch-128", "batch-256")) {
            startRun(SWEEP, run);
            passMinutes(10);
            IntStream.rangeClosed(1, 4).forEach(id -> stop(SWEEP, id, ""));
        }
        startRun(SWEEP, FAILED_RUN);
        passMinutes(3);
        stop(SWEEP, 3, CAUSE + ". Tried to allocate 2.00 GiB");
        fixture.gateway.advanceWallClock(Duration.ofSeconds(2));
        List.of(1, 2, 4).forEach(id -> stop(SWEEP, id, "NCCL error: remote process exited"));
        passMinutes(3);
        CLUSTERS_OF_DEAD_MACHINE.forEach(this::silenceDeadMachine);
        fixture.report("infra-config", 2, 2, 2);
        passMinutes(4);
    }

    /** Creates three clusters with an hour of history. A machine with nodes in two of them has died. */
    public void populateSmall() {
        fixture.gateway.advanceWallClock(Duration.ofMinutes(-58));
        addCluster("infra-config", List.of(DEAD_MACHINE, "db-8", "db-9"));
        addCluster("infra-queue", numbered("db-", 5, 5));
        addCluster("training", numbered("gpu-", 1, 24));
        passMinutes(41);
        List.of("infra-config", "infra-queue").forEach(this::silenceDeadMachine);
        passMinutes(1);
        fixture.report("infra-config", 2, 2, 2);
        passMinutes(16);
    }

    private void silenceDeadMachine(String namespace) {
        silence(namespace, machines.get(namespace).indexOf(DEAD_MACHINE) + 1);
    }

    private static List<String> numbered(String prefix, int first, int count) {
        return IntStream.range(first, first + count)
                .mapToObj(number -> prefix + number)
                .toList();
    }

    private void passMinutes(int minutes) {
        for (int sample = 0; sample < 6 * minutes; sample++) {
            fixture.gateway.advanceWallClock(Duration.ofSeconds(10));
            fixture.gateway.sample(1);
        }
    }

    public void addTeam(String name) {
        submit("/teams", Map.of("name", name, "max_namespaces", "1000"));
    }

    /** Creates a namespace, and enrolls the machines as its nodes, with IDs from 1. */
    public void addNamespace(String name, List<String> names, String policy) {
        submit("/create-namespace", Map.of("name", name, "bootstrap-policy", policy));
        machines.put(name, names);
        JoinTokenRecord token =
                enrollment.addToken(name, "fleet0000000", Math.max(1, names.size()), Duration.ofHours(2));
        for (int id = 1; id <= names.size(); id++) {
            enrollment.enroll(token, "node/" + id, names.get(id - 1), enrollment.version(name), Duration.ofMinutes(90));
        }
    }

    /** Creates a namespace with a ready node on each machine. Node 1 is the leader. */
    public void addCluster(String name, List<String> names) {
        addNamespace(name, names, "once");
        if (!names.isEmpty()) {
            IntStream.rangeClosed(1, names.size()).forEach(id -> register(name, id, null, NodeRole.MEMBER));
            fixture.report(name, 1, 1, 1);
        }
    }

    /** Starts all of a namespace's nodes in a new epoch, and lets them become ready. */
    public void startRun(String name, String run) {
        int count = machines.get(name).size();
        IntStream.rangeClosed(1, count).forEach(id -> register(name, id, run, NodeRole.JOINING));
        long epoch = fixture.state(name).bootstrap().epoch();
        for (int id = 1; id <= count; id++) {
            submit(
                    name,
                    new ReportReady(
                            NodeId.of(id),
                            session(name, id).incarnation().number(),
                            epoch,
                            id == 1,
                            false,
                            false,
                            now()));
        }
    }

    /** Ends a node's session. {@code failure} is the error that the node reports, or empty for an orderly stop. */
    public void stop(String name, int id, String failure) {
        RemoveNode.Kind kind = failure.isEmpty() ? RemoveNode.Kind.STOP : RemoveNode.Kind.FAILURE;
        submit(
                name,
                new RemoveNode(NodeId.of(id), session(name, id).incarnation().number(), kind, failure, now()));
    }

    /** Lets the leases of some nodes expire. */
    public void silence(String name, int... ids) {
        List<LeaseVerdict> verdicts = IntStream.of(ids)
                .mapToObj(id -> new LeaseVerdict(session(name, id), LeaseVerdict.Kind.EXPIRE))
                .toList();
        submit(name, new ApplyLeaseVerdicts(verdicts, now()));
    }

    private void register(String name, int id, String run, NodeRole role) {
        int machine = addresses.computeIfAbsent(machines.get(name).get(id - 1), _ -> addresses.size() + 1);
        NodeDetails details =
                new NodeDetails("10.1." + machine / 256 + "." + machine % 256, 5_000 + id, List.of(), Map.of());
        BootstrapPolicy policy = run == null ? BootstrapPolicy.ONCE : BootstrapPolicy.WHEN_EMPTY;
        submit(
                name,
                new RegisterNode(
                        NodeId.of(id),
                        details.inRun(run),
                        new RegisterNode.Intent(++incarnation, 0, role, false, false),
                        new RegisterNode.Settings(Registrations.UNBOUNDED, policy, TIMING),
                        now()));
    }

    private Session session(String name, int id) {
        return fixture.state(name).node(NodeId.of(id)).orElseThrow().session();
    }

    private Instant now() {
        return fixture.gateway.clock.instant();
    }

    private void submit(String name, Command<?> command) {
        fixture.gateway.registry.of(new NamespaceName(name)).submit(command).join();
    }

    private void submit(String path, Map<String, String> form) {
        Map<String, String> fields = new HashMap<>(form);
        fields.put("csrf", csrf);
        assertThat(admin.post(path, fields).statusCode())
                .as("%s %s", path, form)
                .isEqualTo(303);
    }
}
