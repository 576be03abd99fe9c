package io.rollcall.server.admin;

import io.rollcall.server.admin.ConsoleBackend.NodeView;
import io.rollcall.server.admin.view.Diagnosis;
import io.rollcall.server.admin.view.Diagnosis.Problem;
import io.rollcall.server.admin.view.Diagnosis.RefusalView;
import io.rollcall.server.admin.view.Diagnosis.Stage;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.tenant.state.JoinTokenRecord;
import io.rollcall.server.tenant.state.QuotaChange;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * A fake {@link ConsoleReports}. The event and credential reports return whatever the test has added. Most other
 * reports return fixed sample data.
 */
public final class FakeReports implements ConsoleReports {
    public final List<GatewayEvent> recordedEvents = new CopyOnWriteArrayList<>();
    final List<RefusalCount> refusalCounts = new CopyOnWriteArrayList<>();
    final List<CertificateValidity> credentials = new CopyOnWriteArrayList<>();
    volatile List<String> ownedByFirstGateway = List.of("alpha", "vision-train");
    volatile List<String> unownedNamespaces = List.of();
    volatile long lag = 3;
    volatile XdsReport xdsReport = XdsReport.EMPTY;

    /** The diagnoses by node name, such as {@code alpha/node/7}. */
    public final Map<String, Diagnosis> diagnoses = new ConcurrentHashMap<>();

    private final Instant lastSeen = Instant.now().minusSeconds(300);
    private final Function<String, List<NodeView>> nodes;

    private final FakeAdmission admission;

    FakeReports(Function<String, List<NodeView>> nodes, FakeAdmission admission) {
        this.nodes = nodes;
        this.admission = admission;
    }

    @Override
    public List<QuotaReport> quotas(String namespace) {
        OptionalLong live = OptionalLong.of(nodes.apply(namespace).size());
        return List.of(
                quota(namespace, "live nodes", "quota-nodes", live, 10, false),
                quota(namespace, "metadata", "quota-metadata", OptionalLong.of(1_536), 1 << 20, true),
                quota(namespace, "reads per second", "quota-read-rate", OptionalLong.empty(), 500, false));
    }

    private QuotaReport quota(
            String namespace, String label, String setting, OptionalLong used, long configured, boolean isBytes) {
        Optional<QuotaChange> change = admission.change(namespace, setting);
        long limit = change.map(QuotaChange::value).map(Long::valueOf).orElse(configured);
        return new QuotaReport(label, setting, used, limit, configured, isBytes, change);
    }

    @Override
    public Optional<NodeReport> node(String namespace, int id) {
        Instant now = Instant.now();
        return nodes.apply(namespace).stream()
                .filter(node -> node.id() == id)
                .findFirst()
                .map(node -> new NodeReport(
                        node,
                        7,
                        now.minusSeconds(700),
                        1,
                        -7,
                        Duration.ofSeconds(5),
                        Duration.ofSeconds(15),
                        node.state() == ConsoleBackend.NodeState.FAILED
                                ? List.of()
                                : List.of(connection(namespace, id)),
                        new Heartbeats(now.minusSeconds(300), heartbeatTimes(now.minus(node.heartbeatAge())))));
    }

    private static List<Instant> heartbeatTimes(Instant last) {
        List<Instant> times = new ArrayList<>();
        for (int secondsAgo = 240; secondsAgo >= 0; secondsAgo -= 5) {
            times.add(last.minusSeconds(secondsAgo));
        }
        return times;
    }

    static ConnectionView connection(String namespace, int id) {
        String name = "spiffe://rollcall.test/ns/" + namespace + "/node/" + id;
        Instant now = Instant.now();
        return new ConnectionView(
                "10.0.0." + id % 250 + ":40112",
                new CertificateView(
                        name,
                        "CN=node " + id,
                        "CN=" + namespace + " CA",
                        "1f2e3d4c5b6a",
                        "9f".repeat(32),
                        now.minus(Duration.ofDays(10)),
                        now.plus(Duration.ofDays(20))),
                Optional.of(new TokenView("token-" + id, now.plus(Duration.ofHours(1)))));
    }

    @Override
    public Diagnosis diagnosis(String namespace, int id) {
        return diagnoses.getOrDefault(namespace + "/node/" + id, Diagnosis.UNSEEN);
    }

    public void refuse(String node, Stage stage, String reason, String message) {
        RefusalView refusal = new RefusalView(reason, Instant.now(), "203.0.113.7:40112", true);
        diagnoses.put(
                node,
                new Diagnosis(stage, Optional.of(new Problem(message, "remedy for " + reason, Optional.of(refusal)))));
    }

    @Override
    public Optional<Problem> lastRefusal(JoinTokenRecord token) {
        return Optional.empty();
    }

    @Override
    public EventPage events(EventQuery query) {
        List<GatewayEvent> found = recordedEvents.stream()
                .filter(query::matches)
                .sorted(Comparator.comparing(GatewayEvent::id).reversed())
                .toList();
        return new EventPage(
                found.subList(0, Math.min(found.size(), query.limit())),
                found.size() > query.limit(),
                recordedEvents.stream()
                        .filter(query::isVisible)
                        .map(GatewayEvent::time)
                        .min(Comparator.naturalOrder()));
    }

    @Override
    public Optional<String> auditHead() {
        return Optional.of("18204:" + "9f".repeat(32));
    }

    @Override
    public List<CertificateValidity> credentials() {
        return credentials;
    }

    @Override
    public GatewayClusterView gatewayCluster() {
        Instant now = Instant.now();
        return new GatewayClusterView(
                List.of(
                        new GatewayMemberView(
                                "0c7f6d1e2a3b4c5d",
                                GatewayState.RUNNING,
                                "gateway-1.example:8090",
                                "https://gateway-1.example:8443",
                                "0.1.0",
                                now.minusSeconds(86_400),
                                ownedByFirstGateway,
                                "",
                                true,
                                OptionalLong.of(0),
                                now.minusSeconds(2)),
                        new GatewayMemberView(
                                "91d0aa37b6e2f841",
                                GatewayState.RUNNING,
                                "gateway-2.example:8090",
                                "https://gateway-2.example:8443",
                                "0.1.0",
                                now.minusSeconds(7_200),
                                List.of("orders-raft"),
                                "Has no configuration for secret-tenant.",
                                false,
                                OptionalLong.of(lag),
                                now.minusSeconds(4)),
                        absentGateway(3, "c3a95e0d47f1b268", GatewayState.LOST),
                        absentGateway(4, "e47b20c9d8a6f315", GatewayState.STOPPED)),
                unownedNamespaces,
                "etcd 3.4.23 may revoke unexpired leases after an etcd member was paused");
    }

    private GatewayMemberView absentGateway(int number, String id, GatewayState state) {
        String host = "gateway-" + number + ".example";
        return new GatewayMemberView(
                id,
                state,
                host + ":8090",
                "https://" + host + ":8443",
                "0.1.0",
                lastSeen.minusSeconds(7_200),
                List.of(),
                "",
                false,
                OptionalLong.empty(),
                lastSeen);
    }

    @Override
    public XdsReport xds(String namespace) {
        return xdsReport;
    }

    @Override
    public List<RefusalCount> refusals() {
        return refusalCounts;
    }
}
