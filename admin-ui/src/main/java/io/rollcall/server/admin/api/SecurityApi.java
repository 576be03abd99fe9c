package io.rollcall.server.admin.api;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.admin.view.CertificateValidity;
import io.rollcall.server.admin.view.RefusalCount;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.tenant.state.CertificateBlock;
import java.util.List;

/**
 * Serves {@code /api/v1/security}, which lists certificate validity periods, blocked certificates and refusal counts.
 */
public final class SecurityApi {
    public void register(RoutesConfig routes) {
        routes.get("/api/v1/security", ctx -> {
            AdminFacade gateway = Viewer.of(ctx).facade();
            ctx.json(new Security(
                    gateway.reports().credentials(),
                    gateway.admission().blocks(),
                    gateway.reports().refusals()));
        });
    }

    record Security(
            List<CertificateValidity> credentials, List<CertificateBlock> blocks, List<RefusalCount> refusals) {}
}
