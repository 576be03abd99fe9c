package io.rollcall.server.admin.security;

import io.rollcall.server.admin.event.EventFacade;
import io.rollcall.server.admin.event.EventsModel;
import io.rollcall.server.admin.view.BackupView;
import io.rollcall.server.admin.view.CertificateValidity;
import io.rollcall.server.admin.view.EventKind;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.tenant.blocklist.CertificateBlock;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The model of the Security page.
 *
 * @param validity the chart of the {@value #MAX_BARS} certificates that expire soonest
 * @param credentials the total number of certificates
 * @param blocks the blocked certificates, most recently blocked first
 * @param access the signed-in user's roles
 * @param reloads the reloads of configuration, certificate and key files, newest first
 * @param backup the last backup, or empty if the user may not see it
 * @param now the time of rendering
 */
public record SecurityModel(
        ValidityChart validity,
        int credentials,
        List<CertificateBlock> blocks,
        RoleBindings access,
        List<GatewayEvent> reloads,
        List<RefusedCallers> refused,
        Optional<BackupView> backup,
        Instant now) {
    static final int MAX_BARS = 40;
    private static final int MAX_CALLERS = 4;
    private static final int MAX_RELOADS = 10;
    private static final int MAX_REFUSALS = 1_000;

    static SecurityModel of(Viewer viewer, Instant now) {
        EventFacade log = viewer.facade().events();
        List<CertificateValidity> credentials = viewer.facade().security().credentials();
        ValidityChart validity =
                ValidityChart.of(credentials.stream().limit(MAX_BARS).toList(), now);
        List<CertificateBlock> blocks = viewer.facade().security().blocks();
        List<GatewayEvent> reloads = newest(log, EventKind.CONFIGURATION, MAX_RELOADS);
        List<GatewayEvent> refusals = newest(log, EventKind.REFUSAL, MAX_REFUSALS);
        List<RefusedCallers> refused = log.refusals().stream()
                .map(reason -> new RefusedCallers(reason, latestByCaller(refusals, reason.reason())))
                .toList();
        return new SecurityModel(
                validity,
                credentials.size(),
                blocks,
                viewer.access(),
                reloads,
                refused,
                viewer.facade().gateways().backup(),
                now);
    }

    private static List<GatewayEvent> newest(EventFacade log, EventKind kind, int limit) {
        return log.find(EventQuery.newest(limit).ofKind(kind)).events();
    }

    /** Returns whether the signed-in user may block certificates in at least one namespace. */
    public boolean mayBlock() {
        return access.isAdministrator();
    }

    /**
     * Returns whether to show a "Block certificate" link for a refused caller. The caller's certificate must have been
     * verified and must not be blocked yet. In addition, the signed-in user must be an administrator of the caller's
     * namespace.
     */
    public boolean mayBlock(GatewayEvent refused) {
        return refused.caller().startsWith("spiffe://")
                && !refused.certificate().isEmpty()
                && !refused.isCallerUnverified()
                && access.allows(Role.ADMINISTRATOR, refused.namespace())
                && blocks.stream()
                        .map(CertificateBlock::certificate)
                        .noneMatch(blocked -> blocked.serial().equals(refused.certificate())
                                && blocked.member().equals(EventsModel.caller(refused)));
    }

    private static List<GatewayEvent> latestByCaller(List<GatewayEvent> refusals, String reason) {
        Map<String, GatewayEvent> byCaller = new LinkedHashMap<>();
        refusals.stream()
                .filter(event -> event.reason().equals(reason))
                .forEach(event -> byCaller.putIfAbsent(event.caller() + " " + host(event.address()), event));
        return byCaller.values().stream().limit(MAX_CALLERS).toList();
    }

    /** Returns an address without its port, so that all connections from one host count as the same caller. */
    private static String host(String address) {
        int port = address.lastIndexOf(':');
        return port < 0 ? address : address.substring(0, port);
    }
}
