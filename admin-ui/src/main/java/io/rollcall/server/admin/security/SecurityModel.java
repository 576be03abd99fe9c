package io.rollcall.server.admin.security;

import io.rollcall.server.admin.events.EventsModel;
import io.rollcall.server.admin.view.CertificateValidity;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.admin.view.RefusalCount;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.tenant.state.CertificateBlock;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The model of the Security page.
 *
 * @param validity the chart of the {@value #MAX_BARS} certificates that expire soonest
 * @param credentials the total number of certificates
 * @param blocks the blocked certificates, most recently blocked first
 * @param access the signed-in user's roles
 * @param reloads the reloads of configuration, certificate and key files, newest first
 * @param now the time of rendering
 */
public record SecurityModel(
        ValidityChart validity,
        int credentials,
        List<CertificateBlock> blocks,
        RoleBindings access,
        List<GatewayEvent> reloads,
        List<RefusedCallers> refused,
        Instant now) {
    static final int MAX_BARS = 40;
    private static final int MAX_CALLERS = 4;

    /**
     * @param credentials the certificates, ordered by expiry time
     * @param refusals the refusal events, newest first
     */
    static SecurityModel of(
            List<CertificateValidity> credentials,
            List<CertificateBlock> blocks,
            RoleBindings access,
            List<GatewayEvent> reloads,
            List<RefusalCount> reasons,
            List<GatewayEvent> refusals,
            Instant now) {
        List<CertificateValidity> first = credentials.subList(0, Math.min(MAX_BARS, credentials.size()));
        return new SecurityModel(
                ValidityChart.of(first, now),
                credentials.size(),
                blocks,
                access,
                reloads,
                reasons.stream()
                        .map(reason -> new RefusedCallers(
                                reason, latest(refusals.stream().filter(event -> event.reason()
                                        .equals(reason.reason())))))
                        .toList(),
                now);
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

    private static List<GatewayEvent> latest(Stream<GatewayEvent> refusals) {
        Map<String, GatewayEvent> byCaller = new LinkedHashMap<>();
        refusals.forEach(event -> byCaller.putIfAbsent(event.caller() + " " + host(event.address()), event));
        return byCaller.values().stream().limit(MAX_CALLERS).toList();
    }

    /** Returns an address without its port, so that all connections from one host count as the same caller. */
    private static String host(String address) {
        int port = address.lastIndexOf(':');
        return port < 0 ? address : address.substring(0, port);
    }
}
