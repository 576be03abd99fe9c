package io.rollcall.server.admin.security;

import com.google.common.collect.Lists;
import io.javalin.config.RoutesConfig;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import io.rollcall.admin.SecurityTypes;
import io.rollcall.admin.SecurityTypes.Block;
import io.rollcall.admin.SecurityTypes.BlockedCertificate;
import io.rollcall.admin.SecurityTypes.CertificateRequest;
import io.rollcall.admin.SecurityTypes.Security;
import io.rollcall.server.admin.event.EventFacade;
import io.rollcall.server.admin.view.CertificateValidity;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.admin.web.Operation.Done;
import io.rollcall.server.admin.web.json.ActionRoutes;
import io.rollcall.server.tenant.blocklist.CertificateBlock;
import io.rollcall.server.tenant.blocklist.MemberCertificate;

/**
 * Serves {@code /api/v1/security}, which lists certificate validity periods, blocked certificates and refusal counts.
 */
public record SecurityApi(AuditedActions actions) {
    public void register(RoutesConfig routes) {
        ActionRoutes changes = new ActionRoutes(routes, actions);
        changes.post(
                "/api/v1/certificates/block",
                CertificateRequest.class,
                CertificateRequest::reason,
                (_, request) -> BlockOperations.block(certificate(request)));
        changes.post(
                "/api/v1/certificates/unblock",
                CertificateRequest.class,
                CertificateRequest::reason,
                SecurityApi::unblock);
        routes.get("/api/v1/security", ctx -> {
            AdminFacade gateway = Viewer.of(ctx).facade();
            ctx.json(new Security(
                    Lists.transform(new SecurityFacade(gateway).credentials(), SecurityApi::json),
                    Lists.transform(new SecurityFacade(gateway).blocks(), SecurityApi::json),
                    new EventFacade(gateway).refusals()));
        });
    }

    private static SecurityTypes.CertificateValidity json(CertificateValidity it) {
        return new SecurityTypes.CertificateValidity(
                it.namespace(), it.subject(), it.serial(), it.validFrom(), it.expiresAt());
    }

    private static Block json(CertificateBlock block) {
        MemberCertificate blocked = block.certificate();
        return new Block(
                new BlockedCertificate(blocked.member(), blocked.serial()), block.by(), block.at(), block.reason());
    }

    private static Operation<Done> unblock(Context ctx, CertificateRequest request) {
        MemberCertificate certificate = certificate(request);
        return BlockOperations.unblock(
                BlockOperations.existingBlock(Viewer.of(ctx), certificate.member(), certificate.serial()));
    }

    private static MemberCertificate certificate(CertificateRequest request) {
        try {
            return new MemberCertificate(request.member(), request.serial());
        } catch (IllegalArgumentException e) {
            throw new BadRequestResponse(String.valueOf(e.getMessage())); // The message names the field.
        }
    }
}
