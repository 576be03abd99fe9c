package io.rollcall.server.admin.viewer;

import io.rollcall.server.access.limits.NamespaceBudget;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.state.CertificateBlock;
import io.rollcall.server.tenant.state.CertificateBlocklist;
import io.rollcall.server.tenant.state.ChangeRefusedException;
import io.rollcall.server.tenant.state.MemberCertificate;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;

/**
 * The part of {@link AdminFacade} that lets administrators block certificates.
 * When a method returns, the change is durable and in effect on this gateway. Other gateways that share the
 * {@link RecordStore} apply the change shortly afterward.
 *
 * <p>Blocking or unblocking a certificate requires the administrator role in the certificate's namespace.
 *
 * <p>A method throws an {@link IOException} if the store did not confirm the change. If another request changed the
 * block or the actor's account first, the method throws the subclass {@link WriteConflictException}.
 */
public final class AdmissionFacade {
    /**
     * The maximum number of blocked certificates per namespace. To reject more certificates, administrators should use
     * the namespace's revocation list. Gateways that add blocks concurrently can exceed the limit slightly.
     */
    static final int MAX_BLOCKS = 1_000;

    /**
     * The number of certificates that a namespace may block even if it has used up its memory budget. If the
     * namespace's certificate revocation list (CRL) does not fit into that budget, its administrator must still be able
     * to lock out a certificate by blocking it.
     */
    static final int GUARANTEED_BLOCKS = 100;

    private final CertificateBlocklist blocks;
    private final Object blockLock;

    private final NamespaceQuotas quotas;
    private final Clock clock;
    private final RoleBindings access;

    AdmissionFacade(
            CertificateBlocklist blocks, Object blockLock, NamespaceQuotas quotas, Clock clock, RoleBindings access) {

        this.blocks = blocks;
        this.blockLock = blockLock;

        this.quotas = quotas;
        this.clock = clock;
        this.access = access;
    }

    /** Returns the blocked certificates, most recently blocked first. */
    public List<CertificateBlock> blocks() {
        return blocks.all().stream()
                .filter(block -> access.canView(block.certificate().namespace()))
                .toList();
    }

    /**
     * Blocks a client certificate as if its CA had revoked it. Connections and streams that use it are closed within
     * five seconds.
     *
     * @throws ChangeRefusedException if the certificate is already blocked, or if its namespace is unknown or already
     *     has the maximum number of blocked certificates
     */
    public void block(Actor actor, MemberCertificate certificate, String reason)
            throws IOException, ChangeRefusedException {
        access.require(Role.ADMINISTRATOR, certificate.namespace());
        String namespace = certificate.namespace();
        requireKnown(namespace);
        synchronized (blockLock) {
            Optional<CertificateBlock> existing = blocks.find(certificate);
            if (existing.isPresent()) {
                throw new ChangeRefusedException("the certificate was already blocked by "
                        + existing.get().by());
            }
            int count = blocks.count(namespace);
            if (count >= MAX_BLOCKS) {
                throw new ChangeRefusedException(
                        namespace + " already has " + count + " blocked certificates, and the limit is " + MAX_BLOCKS
                                + "; unblock certificates that have expired, or revoke this certificate in the namespace's CRL");
            }
            if (count >= GUARANTEED_BLOCKS && !quotas.budget().of(namespace).hasRoomForRecord()) {
                throw new ChangeRefusedException(NamespaceBudget.NO_ROOM);
            }
            blocks.add(new CertificateBlock(certificate, actor.user(), clock.instant(), reason), actor.conditions());
        }
    }

    /**
     * Removes a block, which must be one of the current {@link #blocks}.
     */
    public void unblock(Actor actor, CertificateBlock block) throws IOException, ChangeRefusedException {
        access.require(Role.ADMINISTRATOR, block.certificate().namespace());
        blocks.remove(block, actor.conditions());
    }

    private void requireKnown(String namespace) throws ChangeRefusedException {
        if (NamespaceName.parse(namespace).filter(quotas::isKnown).isEmpty()) {
            throw new ChangeRefusedException("there is no namespace named " + namespace);
        }
    }
}
