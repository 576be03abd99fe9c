package io.rollcall.adminui.api;

import io.javalin.config.RoutesConfig;
import io.rollcall.adminui.ConsoleBackend;
import io.rollcall.adminui.ConsoleReports.CertificateValidity;
import io.rollcall.adminui.ConsoleReports.RefusalCount;
import io.rollcall.adminui.viewer.Viewer;
import io.rollcall.records.CertificateBlock;
import io.rollcall.records.MemberCertificate;
import java.time.Instant;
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
                    gateway.admission().blocks().stream().map(Block::of).toList(),
                    gateway.reports().refusals()));
        });
    }

    record Security(List<CertificateValidity> credentials, List<Block> blocks, List<RefusalCount> refusals) {}

    /**
     * A blocked certificate as the API returns it. The API uses this record instead of {@link CertificateBlock}, which
     * serializes its {@code reason} field under the name {@code "because"} to match the storage format.
     */
    record Block(MemberCertificate certificate, String by, Instant at, String reason) {
        static Block of(CertificateBlock block) {
            return new Block(block.certificate(), block.by(), block.at(), block.reason());
        }
    }
}
