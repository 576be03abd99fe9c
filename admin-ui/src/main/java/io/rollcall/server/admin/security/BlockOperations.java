package io.rollcall.server.admin.security;

import io.javalin.http.NotFoundResponse;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.admin.web.Operation.Done;
import io.rollcall.server.tenant.blocklist.CertificateBlock;
import io.rollcall.server.tenant.blocklist.MemberCertificate;

/** The operations of {@link SecurityFacade}, which block certificates. */
final class BlockOperations {

    private BlockOperations() {}

    static Operation<Done> block(MemberCertificate certificate) {
        return Operation.withoutResult(
                action("block-certificate", certificate),
                Role.ADMINISTRATOR,
                certificate.namespace(),
                (gateway, actor, reason) -> new SecurityFacade(gateway).block(actor, certificate, reason));
    }

    /**
     * Returns the blocklist entry of a certificate. Responds with 404 if the certificate is not blocked, or if the
     * viewer may not see the entry.
     */
    static CertificateBlock existingBlock(Viewer viewer, String member, String serial) {
        return new SecurityFacade(viewer.facade())
                .blocks().stream()
                        .filter(block -> block.certificate().member().equals(member)
                                && block.certificate().serial().equals(serial))
                        .findFirst()
                        .orElseThrow(() -> new NotFoundResponse("This certificate is not blocked."));
    }

    static Operation<Done> unblock(CertificateBlock block) {
        return Operation.withoutResult(
                action("unblock-certificate", block.certificate()),
                Role.ADMINISTRATOR,
                block.certificate().namespace(),
                (gateway, actor, _) -> new SecurityFacade(gateway).unblock(actor, block));
    }

    private static UserAction action(String name, MemberCertificate certificate) {
        return new UserAction(name, certificate.namespace(), certificate.node(), certificate.description());
    }
}
