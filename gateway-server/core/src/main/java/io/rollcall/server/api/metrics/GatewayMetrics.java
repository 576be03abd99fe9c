package io.rollcall.server.api.metrics;

import com.github.benmanes.caffeine.cache.Ticker;
import io.grpc.ServerServiceDefinition;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.rollcall.process.Version;
import io.rollcall.protocol.NodeState;
import io.rollcall.server.access.AccessPart;
import io.rollcall.server.access.cert.HandshakeFailure;
import io.rollcall.server.access.expiry.FileExpiry;
import io.rollcall.server.access.expiry.NodeCredentialMonitor;
import io.rollcall.server.access.limits.SharedCapacity;
import io.rollcall.server.access.token.TokenCache;
import io.rollcall.server.access.transport.DirectMemory;
import io.rollcall.server.access.transport.SocketTracker;
import io.rollcall.server.api.xds.XdsApi;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.logging.LogQueue;
import io.rollcall.server.cluster.Cluster;
import io.rollcall.server.cluster.forward.Forwarding;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.health.Health;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.audit.AuditTrail;
import io.rollcall.server.store.backup.BackupStamp;
import io.rollcall.server.tenant.enroll.Enrollment;
import io.rollcall.server.tenant.enroll.EnrollmentRefusedException;
import io.rollcall.server.tenant.incident.Mutes;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The gateway's Prometheus metrics. Namespace gauges are read from the registry on each scrape, so they add no cost to
 * writes. Thread-safe.
 */
public final class GatewayMetrics implements AutoCloseable {
    private final PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics gcMetrics = new JvmGcMetrics();
    private final Registry registry;
    private final Map<LabeledGauge, ToDoubleFunction<NamespaceRegistry>> namespaceGauges = new HashMap<>();
    private final Alarms alarms;
    private final XdsApi xds;
    private final LabeledGauge alarmGauge;
    private final LabeledGauge healthGauge;
    private final LabeledGauge nodeGauge;
    private final LabeledGauge backupGauge;
    private final BackupStamp backupStamp;
    /**
     * One counter per namespace, which counts the xDS responses that clients rejected (NACKs). This class adds and
     * removes the counters itself, because Micrometer has no equivalent of MultiGauge for counters. Guarded by
     * {@code this}.
     */
    private final Map<NamespaceName, FunctionCounter> nackCounters = new HashMap<>();

    private final HandlingTimes handlingTimes = new HandlingTimes();
    private volatile @Nullable ExpiryMetrics expiry;

    /**
     * @param base the source of the clock and the active alarms
     * @param access the source of the signing key and signature verification counts
     * @param xds the source of the xDS client statistics
     * @param audit the source of the refusal and handshake failure counts
     */
    public GatewayMetrics(BasePart base, Registry registry, AccessPart access, XdsApi xds, Audit audit) {
        Clock clock = base.clock();
        this.registry = registry;
        this.alarms = base.alarms();
        this.xds = xds;
        this.alarmGauge = new LabeledGauge(
                meters,
                "rollcall.alarm",
                "Whether an alarm is active (1) or not (0). Every type always has a series with the namespace"
                        + " 'gateway'. An alarm of a namespace has its own series while it is active. See the log or the"
                        + " console for details.");
        this.healthGauge = new LabeledGauge(
                meters,
                "rollcall.health",
                "Always 1, labeled with the cluster's health: empty, forming, healthy, degraded or down, or unknown while this gateway's state may be outdated or the namespace is damaged.");
        this.nodeGauge = new LabeledGauge(
                meters,
                "rollcall.nodes",
                "Number of listed nodes and missing members, by state: ready, joining, unready, suspected, failed or offline.");
        this.backupStamp = new BackupStamp(base.config().get(Setting.DATA_DIR));
        this.backupGauge = new LabeledGauge(
                meters,
                "rollcall.backup.timestamp.seconds",
                "Unix time of the last undamaged backup at this gateway, which is absent until the first one. The value"
                        + " is 0 if the time stamp cannot be read.");
        addNamespaceGauge(
                "rollcall.nodes.expected",
                "Number of nodes that should be ready.",
                namespace -> ClusterHealth.of(registry, namespace).expected());
        addNamespaceGauge(
                "rollcall.health.fault.seconds",
                "Age of the oldest present fault of a degraded or down cluster, and otherwise 0.",
                namespace -> ClusterHealth.of(registry, namespace)
                        .since()
                        .map(since -> Math.max(
                                0, Duration.between(since, clock.instant()).toSeconds()))
                        .orElse(0L));
        addNamespaceGauge(
                "rollcall.connections",
                "Number of open connections to this gateway.",
                namespace -> access.connections().count(namespace.name()));
        addNamespaceGauge(
                "rollcall.token.keys",
                "Number of usable keys in the namespace's key set.",
                namespace -> access.policies().usableKeyCount(namespace.name()));
        addNamespaceGauge(
                "rollcall.token.keys.ignored",
                "Number of ignored keys in the namespace's key set. The log and the audit log give the reasons.",
                namespace -> access.policies().ignoredKeyCount(namespace.name()));
        addStateGauge(
                "rollcall.revision",
                "Current revision of the namespace, which increases with every change.",
                NamespaceState::revision);
        addStateGauge(
                "rollcall.epoch",
                "Current epoch of the namespace. It increases with each reset, when an unconfirmed bootstrap node is"
                        + " lost, and when the policy when-empty starts a new cluster.",
                state -> state.bootstrap().epoch());
        addStateGauge(
                "rollcall.term",
                "Highest term reported in the current epoch.",
                state -> state.leader().term());
        addStateGauge(
                "rollcall.leader.id",
                "Node id of the namespace's current leader, or -1 if there is no leader.",
                GatewayMetrics::leader);
        addNamespaceGauge(
                "rollcall.xds.streams",
                "Number of open xDS streams to this gateway.",
                namespace -> xds.status(namespace.name()).streams());
        addNamespaceGauge(
                "rollcall.xds.nodes.excluded",
                "Number of nodes that are excluded from xDS responses, such as nodes registered by host name.",
                namespace -> xds.status(namespace.name()).excludedNodes().size());
        Gauge.builder(
                        "rollcall.store.writable",
                        registry,
                        it -> it.storeHealth().isWritable() ? 1 : 0)
                .description("Whether the store accepts writes (1) or not (0). Writes are refused while this is 0.")
                .register(meters);
        Gauge.builder("rollcall.audit.writable", audit, it -> it.isWritable() ? 1 : 0)
                .description(
                        "Whether the audit log can be written (1) or not (0). While this is 0, writes are refused and"
                                + " other audit events are queued.")
                .register(meters);
        Gauge.builder("rollcall.audit.lost", audit.trail(), AuditTrail::lost)
                .description(
                        "Number of dropped audit events whose loss is not yet recorded. Events are dropped when the"
                                + " queue is full.")
                .register(meters);
        FunctionCounter.builder("rollcall.token.verifications", access.tokens(), TokenCache::verifications)
                .description("Total number of token signature verifications. Tokens found in a cache are not counted.")
                .register(meters);
        for (Refusal reason : Refusal.values()) {
            FunctionCounter.builder("rollcall.refusals", audit, it -> it.refusals(reason))
                    .description("Total number of refused calls, by error reason.")
                    .tag("reason", reason.name())
                    .register(meters);
        }
        for (HandshakeFailure.Reason reason : HandshakeFailure.Reason.values()) {
            FunctionCounter.builder("rollcall.handshake.failures", audit, it -> it.refusals(reason))
                    .description("Total number of failed TLS handshakes on the node port, by reason.")
                    .tag("reason", reason.label())
                    .register(meters);
        }
        Gauge.builder("rollcall.memory.direct", DirectMemory::used)
                .description("Direct (off-heap) memory used by messages in transit, in bytes.")
                .baseUnit("bytes")
                .register(meters);
        FunctionCounter.builder("rollcall.log.dropped", LogQueue.STDERR, LogQueue::droppedEntries)
                .description("Total number of log entries that were dropped because standard error was not read.")
                .register(meters);
        Gauge.builder("rollcall.info", () -> 1)
                .description("Always 1, labeled with the gateway version and the registry id.")
                .tags("version", Version.current(), "registry", registry.id())
                .register(meters);
        Timer commits = LatencyHistogram.builder(
                        "rollcall.commit.duration",
                        "Time taken to write a batch of changes to the audit log and the store. Failed attempts are"
                                + " included.")
                .register(meters);
        registry.storeHealth().onCommit(nanos -> commits.record(nanos, TimeUnit.NANOSECONDS));
        gcMetrics.bindTo(meters);
        new JvmMemoryMetrics().bindTo(meters);
        new JvmThreadMetrics().bindTo(meters);
        new ProcessorMetrics().bindTo(meters);
        new FileDescriptorMetrics().bindTo(meters);
    }

    /** Adds the metrics of a gateway cluster. Does nothing for a standalone gateway. */
    public void addClusterMetrics(Cluster cluster, Forwarding forwarding) {
        cluster.statistics().ifPresent(statistics -> ClusterMetrics.register(meters, statistics, registry.freshness()));
        forwarding.statistics().ifPresent(statistics -> ClusterMetrics.register(meters, statistics));
    }

    public void addBudgetMetrics(SharedCapacity memory) {
        Gauge.builder("rollcall.memory.budget", memory::capacity)
                .description("Memory that the gateway divides among its namespaces, in bytes.")
                .baseUnit("bytes")
                .register(meters);
        Gauge.builder("rollcall.memory.claimed", memory::claimed)
                .description("The part of the memory budget that is guaranteed to namespaces or borrowed, in bytes.")
                .baseUnit("bytes")
                .register(meters);
    }

    /**
     * Adds the metrics that show when the gateway's certificates, CAs and CRLs expire, and when the nodes' credentials
     * expire.
     */
    public void addExpiryMetrics(FileExpiry files, NodeCredentialMonitor nodes, Clock clock) {
        expiry = new ExpiryMetrics(meters, files, nodes, clock);
    }

    /**
     * Adds the counters of enrollment and renewal requests, by result. They stay at 0 if the gateway has no master key,
     * because the enrollment port is then closed.
     */
    public void addEnrollmentMetrics(Enrollment enrollment) {
        List<String> results = new ArrayList<>(List.of(Enrollment.ISSUED));
        Arrays.stream(EnrollmentRefusedException.Reason.values()).forEach(reason -> results.add(reason.code()));
        for (String result : results) {
            FunctionCounter.builder("rollcall.enrollment.requests", enrollment, it -> it.requestCount(result))
                    .description("Total number of enrollments and renewals, by result: issued, or an error code.")
                    .tag("result", result)
                    .register(meters);
        }
    }

    /**
     * Adds the metric that alert rules use to skip muted clusters. The metric has the label {@code namespace}, because
     * a team's API token can read only the series that are labeled with one of the team's namespaces.
     */
    public void addMuteMetrics(Mutes mutes) {
        addNamespaceGauge(
                "rollcall.health.muted",
                "Whether the health alerts skip the cluster (1) or not (0), as they do for muted and throwaway namespaces without two leaders.",
                namespace -> mutes.hidesFaults(namespace.name(), ClusterHealth.of(registry, namespace)) ? 1 : 0);
    }

    public void addHandshakeMetrics(SocketTracker sockets) {
        FunctionCounter.builder("rollcall.handshakes.shed", sockets, SocketTracker::shedHandshakes)
                .description("Total number of connections that the node port closed because it was too busy for them.")
                .register(meters);
    }

    /** Creates the call metrics for an endpoint that serves the given services. */
    public CallMetrics newCallMetrics(Collection<ServerServiceDefinition> services, Ticker ticker) {
        return new CallMetrics(meters, services, handlingTimes, ticker);
    }

    /** Returns the recorder that collects call durations from the metrics created by {@link #newCallMetrics}. */
    public HandlingTimes handlingTimes() {
        return handlingTimes;
    }

    /** Returns all metrics in Prometheus' text format. */
    public synchronized String scrape() {
        namespaceGauges.forEach((gauge, value) -> gauge.set(
                registry.all().stream().collect(Collectors.toMap(GatewayMetrics::tags, value::applyAsDouble))));
        refreshHealth();
        refreshNackCounters();
        refreshAlarms();
        backupGauge.set(backupStamp
                .read()
                .map(time -> Map.<Tags, Number>of(Tags.empty(), time.getEpochSecond()))
                .orElse(Map.of()));
        Optional.ofNullable(expiry).ifPresent(ExpiryMetrics::refresh);
        return meters.scrape();
    }

    private void refreshNackCounters() {
        Set<NamespaceName> served =
                registry.all().stream().map(NamespaceRegistry::name).collect(Collectors.toSet());
        nackCounters.forEach((name, counter) -> {
            if (!served.contains(name)) {
                meters.remove(counter);
            }
        });
        nackCounters.keySet().retainAll(served);
        served.forEach(name -> nackCounters.computeIfAbsent(name, this::nackCounter));
    }

    private FunctionCounter nackCounter(NamespaceName namespace) {
        return FunctionCounter.builder(
                        "rollcall.xds.nacks", xds, it -> it.status(namespace).nacks())
                .description(
                        "Total number of xDS responses that clients have rejected (NACKs). The audit log gives the reasons.")
                .tag("namespace", namespace.value())
                .register(meters);
    }

    private void addStateGauge(String name, String description, ToDoubleFunction<NamespaceState> value) {
        addNamespaceGauge(name, description, namespace -> value.applyAsDouble(namespace.state()));
    }

    private void refreshHealth() {
        Map<Tags, Number> health = new HashMap<>();
        Map<Tags, Number> nodes = new HashMap<>();
        for (NamespaceRegistry namespace : registry.all()) {
            ClusterHealth cluster = ClusterHealth.of(registry, namespace);
            health.put(tags(namespace).and("health", cluster.health().label()), 1);
            for (NodeState state : NodeState.values()) {
                nodes.put(tags(namespace).and("state", state.label()), cluster.count(state));
            }
        }
        registry.damaged().keySet().stream()
                .filter(registry::isDamaged)
                .forEach(name -> health.put(Tags.of("namespace", name.value(), "health", Health.UNKNOWN.label()), 1));
        healthGauge.set(health);
        nodeGauge.set(nodes);
    }

    private void refreshAlarms() {
        Map<Tags, Number> values = new HashMap<>();
        Arrays.stream(AlarmType.values()).forEach(type -> values.put(tags(Subject.of(type)), 0));
        alarms.all().forEach(alarm -> values.put(tags(alarm.subject()), 1));
        alarmGauge.set(values);
    }

    private static Tags tags(Subject alarm) {
        return Tags.of("type", alarm.type().name().toLowerCase(Locale.ROOT), "namespace", label(alarm.namespace()));
    }

    private static Tags tags(NamespaceRegistry namespace) {
        return Tags.of("namespace", namespace.name().value());
    }

    /** Returns the value of the label {@code namespace}. */
    static String label(Optional<NamespaceName> namespace) {
        return namespace.map(NamespaceName::value).orElse("gateway");
    }

    private static double leader(NamespaceState state) {
        return state.leaderNode().map(node -> node.id().value()).orElse(NodeId.NONE);
    }

    @Override
    public void close() {
        gcMetrics.close();
        meters.close();
    }

    /** Adds a gauge with one series for each served namespace. */
    private void addNamespaceGauge(String name, String description, ToDoubleFunction<NamespaceRegistry> value) {
        namespaceGauges.put(new LabeledGauge(meters, name, description), value);
    }
}
