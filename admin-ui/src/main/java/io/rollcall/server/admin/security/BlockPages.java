package io.rollcall.server.admin.security;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ActionForm;
import io.rollcall.server.admin.web.ActionForm.Field;
import io.rollcall.server.admin.web.ActionPage;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.tenant.blocklist.CertificateBlock;
import io.rollcall.server.tenant.blocklist.MemberCertificate;
import java.util.List;

/**
 * Serves {@code /certificates/block} and {@code /certificates/unblock}. The certificate is identified in the query
 * string ({@code ?member=alpha/node/7&serial=1f2e}). To block a certificate that the console does not list, such as one
 * on a stolen disk, the user types the certificate's holder and serial number into the form.
 */
public record BlockPages(ActionPage page) {
    private static final String MEMBER = "member";
    private static final String SERIAL = "serial";

    public void register(RoutesConfig routes) {
        routes.get("/certificates/block", ctx -> {
            Parameters parameters = new Parameters(ctx);
            ActionForm form = blockForm(parameters.text(MEMBER), parameters.text(SERIAL));
            if (!new SecurityFacade(Viewer.of(ctx).facade()).blockable().isEmpty()) {
                page.show(ctx, form);
            } else {
                page.showObstacle(
                        ctx,
                        form,
                        "This action requires the administrator role in a namespace with an external CA. In a managed"
                                + " namespace, revoke the identity on the Nodes tab instead.");
            }
        });
        routes.post("/certificates/block", this::block);
        routes.get("/certificates/unblock", ctx -> {
            CertificateBlock block = requestedBlock(ctx);
            page.show(ctx, unblockForm(block), BlockOperations.unblock(block));
        });
        routes.post("/certificates/unblock", ctx -> {
            CertificateBlock block = requestedBlock(ctx);
            page.execute(ctx, unblockForm(block), BlockOperations.unblock(block));
        });
    }

    private void block(Context ctx) {
        String member = Parameters.formValue(ctx, MEMBER);
        String serial = Parameters.formValue(ctx, SERIAL);
        ActionForm form = blockForm(member, serial);
        MemberCertificate certificate;
        try {
            certificate = new MemberCertificate(member, serial);
        } catch (IllegalArgumentException e) {
            page.refuse(ctx, form, String.valueOf(e.getMessage()));
            return;
        }
        page.execute(ctx, form, BlockOperations.block(certificate));
    }

    private static ActionForm blockForm(String member, String serial) {
        return new ActionForm(
                        "Block a certificate?",
                        List.of(
                                "Connections and streams that use the certificate are closed within five seconds, and new ones"
                                        + " are refused. The block applies to all gateways and survives restarts.",
                                "A node that uses the certificate leaves its cluster, and must be restarted to return.",
                                "The block does not cover renewed certificates. If the private key was stolen, make sure"
                                        + " that the CA issues no more certificates for that key.",
                                "A blocked node stays listed until its lease expires, unless you also evict it.",
                                "You can unblock the certificate on the Security page.",
                                "In a managed namespace, revoke the identity on the namespace's Nodes tab instead."),
                        "Block certificate",
                        "/security")
                .withFields(
                        new Field(
                                MEMBER,
                                "Member",
                                member,
                                "The certificate's holder, such as alpha/node/7 or alpha/operator/ana"),
                        new Field(SERIAL, "Serial number", serial, "In hex, as printed by openssl x509 -serial"));
    }

    private static CertificateBlock requestedBlock(Context ctx) {
        Parameters parameters = new Parameters(ctx);
        return BlockOperations.existingBlock(Viewer.of(ctx), parameters.text(MEMBER), parameters.text(SERIAL));
    }

    private static ActionForm unblockForm(CertificateBlock block) {
        return new ActionForm(
                        "Unblock " + block.certificate().description() + "?",
                        List.of(
                                "The certificate will be accepted again. Its holder may take up to 30 seconds to reconnect.",
                                block.by() + " blocked this certificate at " + Formats.timestamp(block.at()) + ": "
                                        + block.reason()),
                        "Unblock certificate",
                        "/security")
                .withVersion(block.at().toString());
    }
}
