package io.rollcall.server.admin.gateway;

import io.rollcall.server.admin.backend.Backend;
import io.rollcall.server.admin.view.BackupView;
import io.rollcall.server.admin.view.GatewayClusterView;
import io.rollcall.server.admin.view.GatewayMemberView;
import io.rollcall.server.admin.view.GatewayState;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.cluster.ClusterStatus;
import io.rollcall.server.cluster.membership.Member;
import io.rollcall.server.store.backup.BackupStamp;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.text.ShellWords;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The part of {@link AdminFacade} for the gateways that share a store, and for their backups. */
public final class GatewayFacade {

    private final Backend backend;
    private final RoleBindings access;

    public GatewayFacade(AdminFacade viewer) {
        this.backend = viewer.backend();
        this.access = viewer.access();
    }

    /**
     * Returns the state of the gateway cluster, or {@link GatewayClusterView#NONE} for a standalone gateway. The result
     * lists only the user's namespaces.
     *
     * <p>Three details concern other tenants too, so they are omitted unless the user has access to all namespaces:
     * each gateway's replication lag, the reason why a gateway cannot own namespaces, and the warning about the shared
     * store.
     */
    public GatewayClusterView cluster() {
        return backend.cluster().status().map(this::view).orElse(GatewayClusterView.NONE);
    }

    private GatewayClusterView view(ClusterStatus status) {
        List<GatewayMemberView> gateways = Stream.concat(
                        status.members().stream().map(member -> view(status, member, GatewayState.RUNNING)),
                        status.absent().stream()
                                .map(last -> view(
                                        status, last, last.isLeaving() ? GatewayState.STOPPED : GatewayState.LOST)))
                .toList();
        return new GatewayClusterView(
                gateways, visible(status.unownedNamespaces()), access.canViewAll() ? status.warning() : "");
    }

    private GatewayMemberView view(ClusterStatus status, Member member, GatewayState state) {
        // When a gateway stops, its membership record disappears slightly before it gives up its slots (the groups of
        // namespaces that it owns). Do not show a stopped gateway as the owner of namespaces during that moment.
        boolean isRunning = state == GatewayState.RUNNING;
        return new GatewayMemberView(
                member.id(),
                state,
                member.nodes(),
                member.console(),
                member.version(),
                member.since(),
                isRunning ? visible(status.namespacesOf(member.id())) : List.of(),
                access.canViewAll() && member.cannotWrite() ? "Cannot write its audit log." : "",
                member.id().equals(status.self()),
                isRunning && access.canViewAll() ? OptionalLong.of(member.behind()) : OptionalLong.empty(),
                member.at());
    }

    private List<String> visible(List<String> namespaces) {
        return namespaces.stream().filter(access::canView).toList();
    }

    /**
     * Removes a lost or stopped gateway from the list of gateways, and from the alarm about missing gateways.
     *
     * @throws IOException if the store did not confirm the change
     * @throws ChangeRefusedException if the gateway is running or is not listed
     */
    public void dismiss(String id) throws IOException, ChangeRefusedException {
        access.require(Role.ADMINISTRATOR, NamespaceName.GATEWAY);
        if (!backend.cluster().dismiss(id)) {
            throw new ChangeRefusedException("the gateway has returned or was already dismissed");
        }
    }

    /** Reads the time of the last backup from the disk. Returns empty unless the user has access to all namespaces. */
    public Optional<BackupView> backup() {
        if (!access.canViewAll()) {
            return Optional.empty();
        }
        boolean isClustered = backend.cluster().status().isPresent();
        String store = isClustered ? "" : " --data-dir " + dataDirArgument();
        return Optional.of(new BackupView(
                new BackupStamp(backend.dataDir()).read(),
                isClustered,
                "rollcall-gateway backup --keep 14 /var/backups/rollcall%s".formatted(store),
                backend.clock().instant()));
    }

    /**
     * Returns the data directory, quoted for a shell. A user without access to all namespaces gets a placeholder
     * instead.
     */
    public String dataDirArgument() {
        return access.canViewAll() ? ShellWords.quote(backend.dataDir().toString()) : "DATA_DIR";
    }
}
