package io.rollcall.server.admin.viewer;

import static io.rollcall.server.admin.view.ActionRefusedException.unchanged;

import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.admin.view.ActionRefusedException;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.state.CertificateBlock;
import io.rollcall.server.tenant.state.CertificateBlocklist;
import io.rollcall.server.tenant.state.MemberCertificate;
import io.rollcall.server.tenant.state.QuotaChange;
import io.rollcall.server.tenant.state.QuotaOverrides;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;

/**
 * The part of {@link AdminFacade} that lets administrators block certificates and override the configured quotas.
 * When a method returns, the change is durable and in effect on this gateway. Other gateways that share the
 * {@link RecordStore} apply the change shortly afterward.
 *
 * <p>A tenant's administrator may block that tenant's certificates, but only an administrator of all namespaces may
 * change quotas.
 *
 * <p>A method throws an {@link IOException} if the change cannot be stored. In that case nothing has changed. The
 * exception is a {@link WriteConflictException} if another request changed the block, the override or the actor's
 * account first.
 */
public final class AdmissionFacade {
    /**
     * The maximum number of blocked certificates per namespace. To reject more certificates, administrators should use
     * the namespace's revocation list. Gateways that add blocks concurrently can exceed the limit slightly.
     */
    static final int MAX_BLOCKS = 1_000;

    private final CertificateBlocklist blocks;
    private final Object blockLock;
    private final QuotaOverrides overrides;
    private final NamespaceQuotas quotas;
    private final Clock clock;
    private final RoleBindings access;

    AdmissionFacade(
            CertificateBlocklist blocks,
            Object blockLock,
            QuotaOverrides overrides,
            NamespaceQuotas quotas,
            Clock clock,
            RoleBindings access) {
        this.blocks = blocks;
        this.blockLock = blockLock;
        this.overrides = overrides;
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
     * @throws ActionRefusedException if the certificate is already blocked, or if its namespace is unknown or already
     *     has the maximum number of blocked certificates
     */
    public void block(Actor actor, MemberCertificate certificate, String reason)
            throws IOException, ActionRefusedException {
        access.require(Role.ADMINISTRATOR, certificate.namespace());
        String namespace = certificate.namespace();
        requireKnown(namespace);
        synchronized (blockLock) {
            Optional<CertificateBlock> existing = blocks.find(certificate);
            if (existing.isPresent()) {
                throw unchanged("the certificate was already blocked by "
                        + existing.get().by());
            }
            int count = blocks.count(namespace);
            if (count >= MAX_BLOCKS) {
                throw unchanged(
                        namespace + " already has " + count + " blocked certificates, and the limit is " + MAX_BLOCKS
                                + "; unblock certificates that have expired, or revoke this certificate in the namespace's CRL");
            }
            blocks.add(new CertificateBlock(certificate, actor.user(), clock.instant(), reason), actor.conditions());
        }
    }

    /**
     * Removes a block, which must be one of the current {@link #blocks}.
     */
    public void unblock(Actor actor, CertificateBlock block) throws IOException, ActionRefusedException {
        access.require(Role.ADMINISTRATOR, block.certificate().namespace());
        blocks.remove(block, actor.conditions());
    }

    /**
     * Overrides the configured value of a namespace's quota. The new value applies to all subsequent calls from nodes.
     *
     * @param quota the name of the setting, such as {@code quota-nodes}
     * @param value the new value in configuration syntax, such as {@code 500} or {@code 16MiB}
     * @param previous the override that the user intends to replace, or empty if the configured value is in effect
     * @throws ActionRefusedException if the value is invalid for this setting; the error message is the same as for an
     *     invalid value in the configuration file
     */
    public void changeQuota(
            Actor actor, String namespace, String quota, String value, String reason, Optional<QuotaChange> previous)
            throws IOException, ActionRefusedException {
        access.require(Role.ADMINISTRATOR, NamespaceName.GATEWAY);
        NamespaceName name = requireKnown(namespace);
        Setting<?> setting = Setting.quotas().stream()
                .filter(candidate -> candidate.name().equals(quota))
                .findFirst()
                .orElseThrow(() -> unchanged("there is no quota named " + quota));
        try {
            quotas.configured(name).withText(setting, value);
        } catch (IllegalArgumentException e) {
            throw unchanged(quota + ": '" + value + "' (" + e.getMessage() + ")");
        }
        overrides.put(
                previous,
                new QuotaChange(namespace, quota, value, actor.user(), clock.instant(), reason),
                actor.conditions());
    }

    /**
     * Removes an administrator's override of a quota, so that the value from the configuration applies again.
     */
    public void restoreQuota(Actor actor, QuotaChange override) throws IOException, ActionRefusedException {
        access.require(Role.ADMINISTRATOR, NamespaceName.GATEWAY);
        overrides.remove(override, actor.conditions());
    }

    private NamespaceName requireKnown(String namespace) throws ActionRefusedException {
        return NamespaceName.parse(namespace)
                .filter(quotas::isKnown)
                .orElseThrow(() -> unchanged("there is no namespace named " + namespace));
    }
}
