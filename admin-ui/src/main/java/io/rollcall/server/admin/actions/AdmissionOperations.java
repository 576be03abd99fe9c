package io.rollcall.server.admin.actions;

import io.javalin.http.NotFoundResponse;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.page.Operation;
import io.rollcall.server.admin.page.Operation.Done;
import io.rollcall.server.admin.view.ActionRefusedException;
import io.rollcall.server.admin.view.QuotaReport;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.AdmissionFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.state.CertificateBlock;
import io.rollcall.server.tenant.state.MemberCertificate;
import io.rollcall.server.tenant.state.QuotaChange;

/** The operations of {@link AdmissionFacade}, which block certificates and override quotas. */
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
            throws ActionRefusedException {
        String namespace = certificate.namespace();
        if (gateway.enrollment().namespace(namespace).isPresent()) {
            throw new ActionRefusedException("Nothing was changed: " + namespace + " is a managed namespace, where the"
                    + " next renewal would replace a blocked certificate. Revoke the identity instead, on the"
                    + " namespace's Enrollment page or with 'rollcall node revoke " + namespace + " "
                    + certificate.member().substring(namespace.length() + 1) + "'.");
        }
    }

    /** Returns a certificate's block. Responds with 404 if there is none that the viewer may see. */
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

    /** Returns a namespace's quota. Responds with 404 if there is none that the viewer may see. */
    public static QuotaReport quota(Viewer viewer, String namespace, String setting) {
        return viewer.facade().reports().quotas(namespace).stream()
                .filter(quota -> quota.setting().equals(setting))
                .findFirst()
                .orElseThrow(() -> new NotFoundResponse("Quota not found."));
    }

    /** @param value the new value in configuration syntax, such as {@code 500} or {@code 16MiB} */
    public static Operation<Done> changeQuota(String namespace, QuotaReport quota, String value) {
        String change = " from " + configSyntax(quota, quota.limit()) + " to " + value;
        return Operation.withoutResult(
                action("change-quota", namespace, quota, change),
                Role.ADMINISTRATOR,
                NamespaceName.GATEWAY,
                (gateway, actor, reason) -> gateway.admission()
                        .changeQuota(actor, namespace, quota.setting(), value, reason, quota.change()));
    }

    public static Operation<Done> restoreQuota(String namespace, QuotaReport quota) {
        return Operation.withoutResult(
                action("restore-quota", namespace, quota, " to " + configSyntax(quota, quota.configured())),
                Role.ADMINISTRATOR,
                NamespaceName.GATEWAY,
                (gateway, actor, reason) -> gateway.admission().restoreQuota(actor, override(quota)));
    }

    private static UserAction action(String name, String namespace, QuotaReport quota, String change) {
        return new UserAction(name, namespace, quota.setting() + " of " + namespace + change);
    }

    /** Formats a quota value as it is written in the configuration file, such as "500" or "1024B". */
    private static String configSyntax(QuotaReport quota, long value) {
        return value + (quota.isBytes() ? "B" : "");
    }

    private static QuotaChange override(QuotaReport quota) throws ActionRefusedException {
        return quota.change()
                .orElseThrow(() -> new ActionRefusedException(
                        "Nothing was changed: the quota has no console override to remove."));
    }
}
