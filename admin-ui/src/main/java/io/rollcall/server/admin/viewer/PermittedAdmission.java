package io.rollcall.server.admin.viewer;

import io.rollcall.server.admin.ConsoleActions.ActionRefusedException;
import io.rollcall.server.admin.ConsoleActions.Actor;
import io.rollcall.server.admin.ConsoleAdmission;
import io.rollcall.server.admin.ConsoleBackend;
import io.rollcall.server.tenant.state.CertificateBlock;
import io.rollcall.server.tenant.state.MemberCertificate;
import io.rollcall.server.tenant.state.QuotaChange;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Wraps {@link ConsoleAdmission} to enforce the user's roles. A tenant's administrator may block that tenant's
 * certificates, but only an administrator of all namespaces may change quotas.
 */
final class PermittedAdmission implements ConsoleAdmission {
    private final ConsoleAdmission gateway;
    private final RoleBindings access;

    PermittedAdmission(ConsoleAdmission gateway, RoleBindings access) {
        this.gateway = gateway;
        this.access = access;
    }

    @Override
    public List<CertificateBlock> blocks() {
        return gateway.blocks().stream()
                .filter(block -> access.canView(block.certificate().namespace()))
                .toList();
    }

    @Override
    public void block(Actor actor, MemberCertificate certificate, String reason)
            throws IOException, ActionRefusedException {
        PermittedActions.require(access, Role.ADMINISTRATOR, certificate.namespace());
        gateway.block(actor, certificate, reason);
    }

    @Override
    public void unblock(Actor actor, CertificateBlock block) throws IOException, ActionRefusedException {
        PermittedActions.require(access, Role.ADMINISTRATOR, block.certificate().namespace());
        gateway.unblock(actor, block);
    }

    @Override
    public void changeQuota(
            Actor actor, String namespace, String quota, String value, String reason, Optional<QuotaChange> previous)
            throws IOException, ActionRefusedException {
        PermittedActions.require(access, Role.ADMINISTRATOR, ConsoleBackend.GATEWAY);
        gateway.changeQuota(actor, namespace, quota, value, reason, previous);
    }

    @Override
    public void restoreQuota(Actor actor, QuotaChange override) throws IOException, ActionRefusedException {
        PermittedActions.require(access, Role.ADMINISTRATOR, ConsoleBackend.GATEWAY);
        gateway.restoreQuota(actor, override);
    }
}
