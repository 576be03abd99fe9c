package io.rollcall.server.admin.backend;

import io.rollcall.server.admin.ConsoleActions;
import io.rollcall.server.admin.ConsoleAdmission;
import io.rollcall.server.admin.ConsoleBackend;
import io.rollcall.server.admin.ConsoleBackend.GatewayView;
import io.rollcall.server.admin.ConsoleBackend.LeaderView;
import io.rollcall.server.admin.ConsoleBackend.NamespaceDetail;
import io.rollcall.server.admin.ConsoleBackend.NamespaceSummary;
import io.rollcall.server.admin.ConsoleBackend.Subscription;
import io.rollcall.server.admin.ConsoleDeletion;
import io.rollcall.server.admin.ConsoleEnrollment;
import io.rollcall.server.admin.ConsoleReports;
import io.rollcall.server.admin.OverviewBackend;
import io.rollcall.server.api.health.Readiness;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.Registry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Gives the console access to the registry's in-memory state. Thread-safe. The data returned for a namespace comes from
 * a single snapshot of that namespace.
 */
public record RegistryConsole(
        Registry registry,
        Readiness readiness,
        GatewaySummary gatewaySummary,
        NodeViews views,
        NamespaceAttention attention,
        ConsoleChanges changes,
        OverviewBackend overview,
        ConsoleReports reports,
        ConsoleActions actions,
        ConsoleAdmission admission,
        ConsoleEnrollment enrollment,
        ConsoleDeletion deletion)
        implements ConsoleBackend {

    @Override
    public GatewayView gateway() {
        return gatewaySummary.view();
    }

    @Override
    public Duration stateAge() {
        return registry.freshness().age();
    }

    @Override
    public boolean hasCompleteNodeList(String name) {
        return find(name)
                .filter(found -> readiness.hasCompleteNodeList(found.name())
                        && found.barrier().hasAnsweredWrites())
                .isPresent();
    }

    @Override
    public boolean isBehind() {
        return registry.freshness().isBehind();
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
    public Subscription onChange(Consumer<String> listener) {
        return changes.subscribe(listener);
    }

    private NamespaceDetail detail(NamespaceRegistry namespace) {
        NamespaceState state = namespace.state();
        return new NamespaceDetail(
                summary(namespace.name(), state),
                state.nodes().values().stream()
                        .map(views.in(namespace.name(), state))
                        .toList(),
                views.settings().timing(namespace.name()).heartbeatInterval(),
                views.settings().timing(namespace.name()).nodeTimeout());
    }

    private NamespaceSummary summary(NamespaceName name, NamespaceState state) {
        return new NamespaceSummary(
                name.value(),
                state.revision(),
                state.bootstrap().epoch(),
                phase(state.bootstrap()),
                views.policies().apply(name).wireName(),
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
