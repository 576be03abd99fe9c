package io.rollcall.server.console;

import io.rollcall.adminui.ConsoleActions;
import io.rollcall.adminui.ConsoleAdmission;
import io.rollcall.adminui.ConsoleBackend;
import io.rollcall.adminui.ConsoleReports;
import io.rollcall.adminui.OverviewBackend;
import io.rollcall.server.liveness.LeaseSettings;
import io.rollcall.server.liveness.MassFailure;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.ops.alarm.Alarms;
import io.rollcall.server.ops.system.Version;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.Registry;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Gives the console access to the registry's in-memory state. Thread-safe. The data returned for a namespace comes from
 * a single snapshot of that namespace.
 */
public final class RegistryConsole implements ConsoleBackend {
    private final Registry registry;
    private final NodeViews views;
    private final NamespaceAttention attention;
    private final ConsoleReports reports;
    private final ConsoleActions actions;
    private final ConsoleAdmission admission;
    private final LeaseSettings settings;
    private final ConsoleChanges changes;
    private final OverviewBackend overview;
    private final Alarms alarms;
    private final Addresses addresses;
    private final Clock clock;
    private final Instant startedAt;

    /**
     * The addresses on which the gateway listens, each as {@code host:port}.
     *
     * @param nodes supplies the address that nodes connect to
     * @param console supplies the address of the web console
     */
    public record Addresses(Supplier<String> nodes, Supplier<String> console) {}

    /**
     * @param massFailure returns the details of a namespace's mass failure, or empty if there is none. A mass failure
     *     means that a large fraction of the nodes have stopped sending heartbeats.
     * @param overview supplies the data for the overview page: the grid of nodes and the history of the last hour
     */
    public RegistryConsole(
            Registry registry,
            NodeViews views,
            ConsoleReports reports,
            ConsoleActions actions,
            ConsoleAdmission admission,
            Function<NamespaceName, Optional<MassFailure>> massFailure,
            LeaseSettings settings,
            ConsoleChanges changes,
            Alarms alarms,
            OverviewBackend overview,
            Addresses addresses,
            Clock clock) {
        this.registry = registry;
        this.views = views;
        this.attention = new NamespaceAttention(
                massFailure, registry.storeHealth(), alarms, new Lockouts(reports, views), clock);
        this.reports = reports;
        this.actions = actions;
        this.admission = admission;
        this.settings = settings;
        this.changes = changes;
        this.overview = overview;
        this.alarms = alarms;
        this.addresses = addresses;
        this.clock = clock;
        this.startedAt = clock.instant();
    }

    @Override
    public GatewayView gateway() {
        Set<NamespaceName> served =
                registry.all().stream().map(NamespaceRegistry::name).collect(Collectors.toSet());
        List<Issue> gatewayAlarms = alarms.all().stream()
                .filter(alarm ->
                        alarm.subject().namespace().filter(served::contains).isEmpty())
                .map(alarm -> AttentionRules.of(
                        alarm,
                        alarm.subject().namespace().map(name -> name + ": ").orElse("gateway: ")))
                .toList();
        return new GatewayView(
                Version.current(),
                addresses.nodes().get(),
                addresses.console().get(),
                startedAt,
                Duration.between(startedAt, clock.instant()),
                gatewayAlarms);
    }

    @Override
    public List<NamespaceSummary> namespaces() {
        return registry.all().stream()
                .map(namespace -> summary(namespace.name(), namespace.state()))
                .toList();
    }

    @Override
    public Optional<NamespaceSummary> summary(String name) {
        return find(name).map(found -> summary(found.name(), found.state()));
    }

    @Override
    public Optional<NamespaceDetail> namespace(String name) {
        return find(name).map(this::detail);
    }

    private Optional<NamespaceRegistry> find(String name) {
        return NamespaceName.parse(name).flatMap(registry::find);
    }

    @Override
    public OverviewBackend overview() {
        return overview;
    }

    @Override
    public ConsoleReports reports() {
        return reports;
    }

    @Override
    public ConsoleActions actions() {
        return actions;
    }

    @Override
    public ConsoleAdmission admission() {
        return admission;
    }

    @Override
    public Subscription onChange(Consumer<String> listener) {
        return changes.subscribe(listener);
    }

    private NamespaceDetail detail(NamespaceRegistry namespace) {
        NamespaceState state = namespace.state();
        return new NamespaceDetail(
                summary(namespace.name(), state),
                state.nodes().values().stream()
                        .map(node -> views.of(namespace.name(), state, node))
                        .toList(),
                settings.heartbeatInterval(),
                settings.nodeTimeout());
    }

    private NamespaceSummary summary(NamespaceName name, NamespaceState state) {
        return new NamespaceSummary(
                name.value(),
                state.revision(),
                state.bootstrap().epoch(),
                phase(state.bootstrap()),
                state.leaderNode().map(node -> leader(state, node)),
                state.leader().term(),
                state.liveCount() - state.suspected(),
                state.suspected(),
                state.failed(),
                attention.of(name, state));
    }

    private static LeaderView leader(NamespaceState state, Node node) {
        return new LeaderView(
                node.id().value(), node.details().address(), state.leader().since());
    }

    private static BootstrapPhase phase(Bootstrap bootstrap) {
        if (bootstrap.confirmed()) {
            return BootstrapPhase.CONFIRMED;
        }
        return bootstrap.isOpen() ? BootstrapPhase.OPEN : BootstrapPhase.GRANTED;
    }
}
