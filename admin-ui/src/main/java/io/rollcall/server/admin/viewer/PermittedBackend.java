package io.rollcall.server.admin.viewer;

import io.rollcall.server.admin.ConsoleActions;
import io.rollcall.server.admin.ConsoleAdmission;
import io.rollcall.server.admin.ConsoleBackend;
import io.rollcall.server.admin.ConsoleBackend.GatewayView;
import io.rollcall.server.admin.ConsoleBackend.NamespaceDetail;
import io.rollcall.server.admin.ConsoleBackend.NamespaceSummary;
import io.rollcall.server.admin.ConsoleBackend.Subscription;
import io.rollcall.server.admin.ConsoleDeletion;
import io.rollcall.server.admin.ConsoleEnrollment;
import io.rollcall.server.admin.ConsoleReports;
import io.rollcall.server.admin.OverviewBackend;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A restricted view of the gateway for one user or API token. Namespaces that the user or token may not access appear
 * not to exist.
 *
 * <p>This class must override every method of {@link ConsoleBackend}, including default methods.
 * The wrappers that it returns must
 * likewise override every method of their interfaces. A test enforces this rule. A query must filter its result with
 * {@link RoleBindings#canView}, and an action must first check {@link RoleBindings#allows}.
 */
final class PermittedBackend implements ConsoleBackend {

    private final ConsoleBackend gateway;
    private final RoleBindings access;

    PermittedBackend(ConsoleBackend gateway, RoleBindings access) {
        this.gateway = gateway;
        this.access = access;
    }

    /**
     * Gateway-wide issues may mention any namespace, so they are omitted unless the user has access to all
     * namespaces.
     */
    @Override
    public GatewayView gateway() {
        GatewayView view = gateway.gateway();
        return access.canViewAll()
                ? view
                : new GatewayView(
                        view.version(),
                        view.address(),
                        view.consoleAddress(),
                        view.startedAt(),
                        view.uptime(),
                        List.of());
    }

    @Override
    public Duration stateAge() {
        return gateway.stateAge();
    }

    @Override
    public boolean hasCompleteNodeList(String name) {
        return access.canView(name) && gateway.hasCompleteNodeList(name);
    }

    @Override
    public boolean isBehind() {
        return gateway.isBehind();
    }

    @Override
    public List<NamespaceSummary> namespaces() {
        return gateway.namespaces().stream()
                .filter(summary -> access.canView(summary.name()))
                .toList();
    }

    @Override
    public Optional<NamespaceSummary> summary(String name) {
        return access.canView(name) ? gateway.summary(name) : Optional.empty();
    }

    @Override
    public Optional<NamespaceDetail> namespace(String name) {
        return access.canView(name) ? gateway.namespace(name) : Optional.empty();
    }

    @Override
    public OverviewBackend overview() {
        return new PermittedOverview(gateway.overview(), access);
    }

    @Override
    public ConsoleReports reports() {
        return new PermittedReports(gateway.reports(), access);
    }

    @Override
    public ConsoleActions actions() {
        return new PermittedActions(gateway.actions(), access);
    }

    @Override
    public ConsoleAdmission admission() {
        return new PermittedAdmission(gateway.admission(), access);
    }

    @Override
    public ConsoleEnrollment enrollment() {
        return new PermittedEnrollment(gateway.enrollment(), access);
    }

    @Override
    public ConsoleDeletion deletion() {
        return new PermittedDeletion(gateway.deletion(), access);
    }

    @Override
    public Subscription onChange(Consumer<String> listener) {
        return gateway.onChange(name -> {
            if (access.canView(name)) {
                listener.accept(name);
            }
        });
    }
}
