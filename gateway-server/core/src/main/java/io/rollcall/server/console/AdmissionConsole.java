package io.rollcall.server.console;

import io.rollcall.adminui.ConsoleActions.ActionRefusedException;
import io.rollcall.adminui.ConsoleActions.Actor;
import io.rollcall.adminui.ConsoleAdmission;
import io.rollcall.server.config.Setting;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.quota.NamespaceQuotas;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;

/**
 * Makes administrators' decisions about who and how much is admitted.
 *
 * <pre>
 *   block, unblock        ─▶ {@link StoredCertificateBlocks} ─▶ the namespace's trust policy is renewed: every open
 *                                                             connection is validated again, as after a new revocation list
 *   change, restore quota ─▶ {@link StoredQuotaOverrides} ────▶ {@link NamespaceQuotas}
 * </pre>
 *
 * Thread-safe; one change at a time.
 */
public final class AdmissionConsole implements ConsoleAdmission {
    /** More belong on the namespace's revocation list. */
    static final int MOST_BLOCKS = 1_000;

    private final StoredCertificateBlocks blocks;
    private final StoredQuotaOverrides overrides;
    private final NamespaceQuotas quotas;
    private final Clock clock;

    /** @param quotas that {@code overrides} override */
    public AdmissionConsole(
            StoredCertificateBlocks blocks, StoredQuotaOverrides overrides, NamespaceQuotas quotas, Clock clock) {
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
    public synchronized void block(Actor by, MemberCertificate certificate, String because)
            throws IOException, ActionRefusedException {
        String namespace = certificate.namespace();
        requireKnown(namespace);
        Optional<CertificateBlock> present = blocks.find(certificate);
        if (present.isPresent()) {
            throw refused("it is blocked already, by " + present.get().by());
        }
        int count = blocks.count(namespace);
        if (count >= MOST_BLOCKS) {
            throw refused(count + " certificates of " + namespace + " are blocked (expected: fewer than " + MOST_BLOCKS
                    + "); unblock those that have ended, or use the namespace's revocation list");
        }
        blocks.add(new CertificateBlock(certificate, by.user(), clock.instant(), because));
    }

    @Override
    public synchronized void unblock(MemberCertificate certificate) throws IOException, ActionRefusedException {
        if (blocks.find(certificate).isEmpty()) {
            throw refused("it is not blocked");
        }
        blocks.remove(certificate);
    }

    @Override
    public synchronized void changeQuota(Actor by, String namespace, String quota, String value, String because)
            throws IOException, ActionRefusedException {
        NamespaceName name = requireKnown(namespace);
        Setting<?> setting = Setting.quotas().stream()
                .filter(one -> one.name().equals(quota))
                .findFirst()
                .orElseThrow(() -> refused("there is no quota " + quota));
        try {
            var unused = quotas.configured(name).withText(setting, value);
        } catch (IllegalArgumentException e) {
            throw refused(quota + ": '" + value + "' (" + e.getMessage() + ")");
        }
        overrides.put(new QuotaChange(namespace, quota, value, by.user(), clock.instant(), because));
    }

    @Override
    public synchronized void restoreQuota(String namespace, String quota) throws IOException, ActionRefusedException {
        if (overrides.find(namespace, quota).isEmpty()) {
            throw refused("the configured value is in force");
        }
        overrides.remove(namespace, quota);
    }

    private NamespaceName requireKnown(String namespace) throws ActionRefusedException {
        return NamespaceName.parse(namespace)
                .filter(quotas::isKnown)
                .orElseThrow(() -> refused("there is no namespace " + namespace));
    }

    private static ActionRefusedException refused(String why) {
        return new ActionRefusedException("Nothing was changed: " + why + ".");
    }
}
