package io.rollcall.server.admin.security;

import io.rollcall.server.admin.event.EventFacade;
import io.rollcall.server.admin.event.EventsModel;
import io.rollcall.server.admin.gateway.GatewayFacade;
import io.rollcall.server.admin.view.BackupView;
import io.rollcall.server.admin.view.CertificateValidity;
import io.rollcall.server.admin.view.EventFilter;
import io.rollcall.server.admin.view.EventKind;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.tenant.blocklist.CertificateBlock;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The model of the Security page.
 *
 * @param credentials the certificates of the gateway and of the CAs, ordered by expiry time
 * @param blocks the blocked certificates, most recently blocked first
 * @param access the signed-in user's roles
 * @param blockable the namespaces in which the user can block certificates
 * @param reloads the reloads of configuration, certificate and key files, newest first
 * @param backup the last backup, or empty if the user may not see it
 * @param now the time of rendering
 */
public record SecurityModel(
        List<CertificateValidity> credentials,
        List<CertificateBlock> blocks,
        RoleBindings access,
        Set<String> blockable,
        List<GatewayEvent> reloads,
        List<RefusedCallers> refused,
        Optional<BackupView> backup,
        Instant now) {
    public static final int MAX_EXPIRING = 40;
    private static final int MAX_CALLERS = 4;
    private static final int MAX_RELOADS = 10;
    private static final int MAX_REFUSALS = 1_000;

    static SecurityModel of(Viewer viewer, Instant now) {
        EventFacade log = new EventFacade(viewer.facade());
        List<CertificateValidity> credentials = new SecurityFacade(viewer.facade()).credentials();
        List<CertificateBlock> blocks = new SecurityFacade(viewer.facade()).blocks();
        List<GatewayEvent> reloads = newest(log, EventKind.CONFIGURATION, MAX_RELOADS);
        List<GatewayEvent> refusals = newest(log, EventKind.REFUSAL, MAX_REFUSALS);
        List<RefusedCallers> refused = log.refusals().stream()
                .map(reason -> new RefusedCallers(reason, latestByCaller(refusals, reason.reason())))
                .toList();
        return new SecurityModel(
                credentials,
                blocks,
                viewer.access(),
                new SecurityFacade(viewer.facade()).blockable(),
                reloads,
                refused,
                new GatewayFacade(viewer.facade()).backup(),
                now);
    }

    private static List<GatewayEvent> newest(EventFacade log, EventKind kind, int limit) {
        return log.find(EventQuery.newest(limit, EventFilter.ALL.ofKind(kind))).events();
    }

    /** Returns the certificates that have expired or expire soon. */
    public List<CertificateValidity> expiring() {
        return credentials.stream()
                .filter(certificate -> certificate.expiresSoon(now))
                .toList();
    }

    /** Returns whether the signed-in user may block certificates in at least one namespace. */
    public boolean mayBlock() {
        return !blockable.isEmpty();
    }

    /**
     * Returns whether to show a "Block certificate" link for a refused caller. The caller's certificate must have been
     * verified and must not be blocked yet.
     */
    public boolean mayBlock(GatewayEvent refused) {
        return refused.request().caller().startsWith("spiffe://")
                && !refused.request().certificate().isEmpty()
                && !refused.isCallerUnverified()
                && blockable.contains(refused.namespace())
                && !refused.source().isOfDeletedNamespace()
                && blocks.stream()
                        .map(CertificateBlock::certificate)
                        .noneMatch(blocked ->
                                blocked.serial().equals(refused.request().certificate())
                                        && blocked.member().equals(EventsModel.caller(refused)));
    }

    private static List<GatewayEvent> latestByCaller(List<GatewayEvent> refusals, String reason) {
        Map<String, GatewayEvent> byCaller = new LinkedHashMap<>();
        refusals.stream()
                .filter(event -> event.failure().reason().equals(reason))
                .forEach(event -> byCaller.putIfAbsent(
                        event.request().caller() + " " + event.request().host(), event));
        return byCaller.values().stream().limit(MAX_CALLERS).toList();
    }
}
