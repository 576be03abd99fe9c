package io.rollcall.server.admin.actions;

import io.javalin.http.NotFoundResponse;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.page.Operation;
import io.rollcall.server.admin.page.Operation.Done;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.AdmissionFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.tenant.state.CertificateBlock;
import io.rollcall.server.tenant.state.ChangeRefusedException;
import io.rollcall.server.tenant.state.MemberCertificate;

/** The operations of {@link AdmissionFacade}, which block certificates. */
public final class AdmissionOperations {

    private AdmissionOperations() {}

    public static Operation<Done> block(MemberCertificate certificate) {
        return Operation.withoutResult(
                action("block-certificate", certificate),
                Role.ADMINISTRATOR,
                certificate.namespace(),
                (gateway, actor, reason) -> {
                    requireFileBased(gateway, certificate);
                    gateway.admission().block(actor, certificate, reason);
                });
    }

    private static void requireFileBased(AdminFacade gateway, MemberCertificate certificate)
            throws ChangeRefusedException {
        String namespace = certificate.namespace();
        if (gateway.enrollment().namespace(namespace).isPresent()) {
            throw new ChangeRefusedException(namespace + " is a managed namespace, where the"
                    + " next renewal would replace a blocked certificate. Revoke the identity instead, on the"
                    + " namespace's Nodes tab or with 'rollcall node revoke " + namespace + " "
                    + certificate.member().substring(namespace.length() + 1) + "'.");
        }
    }

    /**
     * Returns the blocklist entry of a certificate. Responds with 404 if the certificate is not blocked, or if the
     * viewer may not see the entry.
     */
    public static CertificateBlock existingBlock(Viewer viewer, String member, String serial) {
        return viewer.facade().admission().blocks().stream()
                .filter(block -> block.certificate().member().equals(member)
                        && block.certificate().serial().equals(serial))
                .findFirst()
                .orElseThrow(() -> new NotFoundResponse("This certificate is not blocked."));
    }

    public static Operation<Done> unblock(CertificateBlock block) {
        return Operation.withoutResult(
                action("unblock-certificate", block.certificate()),
                Role.ADMINISTRATOR,
                block.certificate().namespace(),
                (gateway, actor, reason) -> gateway.admission().unblock(actor, block));
    }

    private static UserAction action(String name, MemberCertificate certificate) {
        return new UserAction(name, certificate.namespace(), certificate.node(), certificate.description());
    }
}
