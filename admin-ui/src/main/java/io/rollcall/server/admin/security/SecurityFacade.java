package io.rollcall.server.admin.security;

import io.rollcall.server.access.cert.CertificateInfo;
import io.rollcall.server.access.limits.NamespaceBudget;
import io.rollcall.server.admin.backend.Backend;
import io.rollcall.server.admin.view.CertificateValidity;
import io.rollcall.server.admin.viewer.Actor;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.base.config.NamespaceKind;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.blocklist.CertificateBlock;
import io.rollcall.server.tenant.blocklist.CertificateBlocklist;
import io.rollcall.server.tenant.blocklist.MemberCertificate;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of {@link AdminFacade} that lists the gateway's certificates and CAs, and blocks client certificates.
 * When a method returns, the change is durable and in effect on this gateway. Other gateways that share the
 * {@link RecordStore} apply the change shortly afterward.
 *
 * <p>Blocking or unblocking a certificate requires the administrator role in the certificate's namespace.
 *
 * <p>A method throws an {@link IOException} if the store did not confirm the change. If another request changed the
 * block or the actor's account first, the method throws the subclass {@link WriteConflictException}.
 */
public final class SecurityFacade {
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

    private final Backend backend;

    private final RoleBindings access;

    public SecurityFacade(AdminFacade viewer) {
        this.backend = viewer.backend();
        this.access = viewer.access();
    }

    /**
     * Returns the validity periods of the gateway's own certificates and of every namespace's CA certificates, ordered
     * by expiry time.
     */
    public List<CertificateValidity> credentials() {
        Stream<CertificateValidity> own =
                backend.nodePort().certificates().stream().map(certificate -> validity("", certificate));
        Stream<CertificateValidity> authorities = backend.tenants().policies().served().stream()
                .flatMap(namespace -> backend.tenants().policies().authorities(namespace).stream()
                        .map(certificate -> validity(namespace.value(), certificate)));
        return Stream.concat(own, authorities)
                .filter(credential -> access.canViewAll() || access.canView(credential.namespace()))
                .sorted(Comparator.comparing(CertificateValidity::expiresAt))
                .toList();
    }

    /**
     * @param owner the namespace that the certificate belongs to, or an empty string for the gateway's own certificate
     */
    private static CertificateValidity validity(String owner, CertificateInfo certificate) {
        return new CertificateValidity(
                owner, certificate.subject(), certificate.serial(), certificate.notBefore(), certificate.notAfter());
    }

    /** Returns the blocked certificates, most recently blocked first. */
    public List<CertificateBlock> blocks() {
        return blocklist().all().stream()
                .filter(block -> access.canView(block.certificate().namespace()))
                .toList();
    }

    /** Returns the namespaces in which the user can block certificates: those with an external CA. */
    public Set<String> blockable() {
        return backend.tenants().namespaces().all().stream()
                .filter(namespace -> namespace.kind() == NamespaceKind.EXTERNAL)
                .map(NamespaceRecord::name)
                .filter(name -> access.allows(Role.ADMINISTRATOR, name))
                .collect(Collectors.toSet());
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
        requireExternal(certificate);
        synchronized (backend.blockLock()) {
            Optional<CertificateBlock> existing = blocklist().find(certificate);
            if (existing.isPresent()) {
                throw new ChangeRefusedException("the certificate was already blocked by "
                        + existing.get().by());
            }
            int count = blocklist().count(namespace);
            if (count >= MAX_BLOCKS) {
                throw new ChangeRefusedException(
                        namespace + " already has " + count + " blocked certificates, and the limit is " + MAX_BLOCKS
                                + "; unblock certificates that have expired, or revoke this certificate in the namespace's CRL");
            }
            if (count >= GUARANTEED_BLOCKS
                    && !backend.tenants().quotas().budget().of(namespace).hasRoomForRecord()) {
                throw new ChangeRefusedException(NamespaceBudget.NO_ROOM);
            }
            blocklist()
                    .add(
                            new CertificateBlock(
                                    certificate, actor.user(), backend.clock().instant(), reason),
                            actor.conditions());
        }
    }

    /**
     * Removes a block, which must be one of the current {@link #blocks}.
     */
    public void unblock(Actor actor, CertificateBlock block) throws IOException, ChangeRefusedException {
        access.require(Role.ADMINISTRATOR, block.certificate().namespace());
        blocklist().remove(block, actor.conditions());
    }

    private void requireKnown(String namespace) throws ChangeRefusedException {
        if (NamespaceName.parse(namespace)
                .filter(backend.tenants().quotas()::isKnown)
                .isEmpty()) {
            throw new ChangeRefusedException("there is no namespace named " + namespace);
        }
    }

    private void requireExternal(MemberCertificate certificate) throws ChangeRefusedException {
        String namespace = certificate.namespace();
        if (backend.managed().find(namespace).isPresent()) {
            throw new ChangeRefusedException(namespace + " is a managed namespace, where the"
                    + " next renewal would replace a blocked certificate. Revoke the identity instead, on the"
                    + " namespace's Nodes tab or with 'rollcall node revoke " + namespace + " "
                    + certificate.member().substring(namespace.length() + 1) + "'.");
        }
    }

    private CertificateBlocklist blocklist() {
        return backend.tenants().blocklist();
    }
}
