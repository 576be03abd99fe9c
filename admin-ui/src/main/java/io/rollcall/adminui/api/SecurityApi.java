package io.rollcall.adminui.api;

import io.javalin.config.RoutesConfig;
import io.rollcall.adminui.ConsoleBackend;
import io.rollcall.adminui.ConsoleReports.CertificateValidity;
import io.rollcall.adminui.ConsoleReports.RefusalCount;
import io.rollcall.adminui.viewer.Viewer;
import io.rollcall.records.CertificateBlock;
import java.util.List;

/**
 * Serves {@code /api/v1/security}, which lists certificate validity periods, blocked certificates and refusal counts.
 */
public final class SecurityApi {
    public void register(RoutesConfig routes) {
        routes.get("/api/v1/security", ctx -> {
            ConsoleBackend gateway = Viewer.of(ctx).backend();
            ctx.json(new Security(
                    gateway.reports().credentials(),
                    gateway.admission().blocks(),
                    gateway.reports().refusals()));
        });
    }

    record Security(
            List<CertificateValidity> credentials, List<CertificateBlock> blocks, List<RefusalCount> refusals) {}
}
