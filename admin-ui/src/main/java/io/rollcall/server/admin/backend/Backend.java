package io.rollcall.server.admin.backend;

import com.github.benmanes.caffeine.cache.Cache;
import io.rollcall.server.access.transport.GrpcEndpoint;
import io.rollcall.server.admin.backend.advice.NamespaceIssues;
import io.rollcall.server.admin.backend.advice.NodeDiagnoser;
import io.rollcall.server.admin.backend.events.AuditEvents;
import io.rollcall.server.admin.backend.history.LastHour;
import io.rollcall.server.admin.view.ConsoleAddress;
import io.rollcall.server.admin.view.NodeCells;
import io.rollcall.server.api.health.Readiness;
import io.rollcall.server.api.xds.XdsApi;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.cluster.Cluster;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.tenant.TenantPart;
import io.rollcall.server.tenant.authority.ManagedNamespaces;
import io.rollcall.server.tenant.deletion.NamespaceDeleter;
import io.rollcall.server.tenant.run.RunRecorder;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.function.Supplier;

/**
 * The gateway components on which the console's facades are built. These components check no permissions, so pages and
 * API routes must use a facade instead.
 *
 * @param consoleAddress supplies the address to which browsers connect, once the console's port is open
 * @param cells caches the cells of the fleet map, a grid with one cell per node, for each snapshot of a namespace that
 *     has been viewed. The keys must be weak, so that the cache does not keep old snapshots in memory.
 * @param blockLock the lock to hold while checking the number of blocked certificates and then blocking another, so
 *     that the two steps are atomic
 */
public record Backend(
        Registry registry,
        Readiness readiness,
        Cluster cluster,
        TenantPart tenants,
        NamespaceDeleter deleter,

        GrpcEndpoint nodePort,
        XdsApi xds,
        Audit audit,
        Alarms alarms,
        RegistryActions actions,
        NodeViews views,
        NodeDiagnoser diagnoser,
        NamespaceIssues issues,
        QuotaUsage quotaUsage,
        AuditEvents events,
        LastHour lastHour,
        RunRecorder runs,

        Cache<NamespaceState, NodeCells> cells,
        Object blockLock,
        Supplier<ConsoleAddress> consoleAddress,
        Path dataDir,
        Instant startedAt,
        Clock clock) {
    public ManagedNamespaces managed() {
        return tenants.state().namespaces();
    }
}
