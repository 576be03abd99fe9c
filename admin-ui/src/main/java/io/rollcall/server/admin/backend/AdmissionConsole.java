package io.rollcall.server.admin.backend;

import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.admin.ConsoleActions.ActionRefusedException;
import io.rollcall.server.admin.ConsoleActions.Actor;
import io.rollcall.server.admin.ConsoleAdmission;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.NamespaceName;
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
 * Applies two kinds of changes that administrators make in the console: blocking or unblocking a certificate, and
 * overriding a quota.
 *
 * <p>Blocked certificates are saved in {@link CertificateBlocklist}. After each such change, the namespace's trust
 * policy is rebuilt and every open connection is validated again. Quota overrides are saved in
 * {@link QuotaOverrides} and take effect through {@link NamespaceQuotas}.
 *
 * <p>This class is thread-safe.
 */
public final class AdmissionConsole implements ConsoleAdmission {
    /**
     * The maximum number of blocked certificates per namespace. To reject more certificates, administrators should use
     * the namespace's revocation list. Gateways that add blocks concurrently can exceed the limit slightly.
     */
    static final int MAX_BLOCKS = 1_000;

    private final CertificateBlocklist blocks;
    private final QuotaOverrides overrides;
    private final NamespaceQuotas quotas;
    private final Clock clock;

    /** @param quotas the quotas to which {@code overrides} apply */
    public AdmissionConsole(
            CertificateBlocklist blocks, QuotaOverrides overrides, NamespaceQuotas quotas, Clock clock) {
        this.blocks = blocks;
        this.overrides = overrides;
        this.quotas = quotas;
        this.clock = clock;
    }

    @Override
    public List<CertificateBlock> blocks() {
        return blocks.all();
    }

    @Override
    public synchronized void block(Actor actor, MemberCertificate certificate, String reason)
            throws IOException, ActionRefusedException {
        String namespace = certificate.namespace();
        requireKnown(namespace);
        Optional<CertificateBlock> existing = blocks.find(certificate);
        if (existing.isPresent()) {
            throw refused(
                    "the certificate was already blocked by " + existing.get().by());
        }
        int count = blocks.count(namespace);
        if (count >= MAX_BLOCKS) {
            throw refused(namespace + " already has " + count + " blocked certificates, and the limit is " + MAX_BLOCKS
                    + "; unblock certificates that have expired, or revoke this certificate in the namespace's CRL");
        }
        blocks.add(new CertificateBlock(certificate, actor.user(), clock.instant(), reason), actor.conditions());
    }

    @Override
    public void unblock(Actor actor, CertificateBlock block) throws IOException {
        blocks.remove(block, actor.conditions());
    }

    @Override
    public void changeQuota(
            Actor actor, String namespace, String quota, String value, String reason, Optional<QuotaChange> previous)
            throws IOException, ActionRefusedException {
        NamespaceName name = requireKnown(namespace);
        Setting<?> setting = Setting.quotas().stream()
                .filter(candidate -> candidate.name().equals(quota))
                .findFirst()
                .orElseThrow(() -> refused("there is no quota named " + quota));
        try {
            quotas.configured(name).withText(setting, value);
        } catch (IllegalArgumentException e) {
            throw refused(quota + ": '" + value + "' (" + e.getMessage() + ")");
        }
        overrides.put(
                previous,
                new QuotaChange(namespace, quota, value, actor.user(), clock.instant(), reason),
                actor.conditions());
    }

    @Override
    public void restoreQuota(Actor actor, QuotaChange override) throws IOException {
        overrides.remove(override, actor.conditions());
    }

    private NamespaceName requireKnown(String namespace) throws ActionRefusedException {
        return NamespaceName.parse(namespace)
                .filter(quotas::isKnown)
                .orElseThrow(() -> refused("there is no namespace named " + namespace));
    }

    private static ActionRefusedException refused(String message) {
        return new ActionRefusedException("Nothing was changed: " + message + ".");
    }
}
