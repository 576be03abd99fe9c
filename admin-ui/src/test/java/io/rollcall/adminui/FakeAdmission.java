package io.rollcall.adminui;

import io.rollcall.adminui.ConsoleActions.ActionRefusedException;
import io.rollcall.adminui.ConsoleActions.Actor;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** Remembers what was decided; of quotas it takes numbers alone. */
public final class FakeAdmission implements ConsoleAdmission {
    final List<CertificateBlock> blocks = new CopyOnWriteArrayList<>();
    final List<QuotaChange> changes = new CopyOnWriteArrayList<>();

    @Override
    public List<CertificateBlock> blocks() {
        return blocks;
    }

    @Override
    public void block(Actor by, MemberCertificate certificate, String because) {
        blocks.add(new CertificateBlock(certificate, by.user(), Instant.now(), because));
    }

    @Override
    public void unblock(MemberCertificate certificate) {
        blocks.removeIf(block -> block.certificate().equals(certificate));
    }

    @Override
    public void changeQuota(Actor by, String namespace, String quota, String value, String because)
            throws ActionRefusedException {
        if (!value.matches("\\d+")) {
            throw new ActionRefusedException(
                    "Nothing was changed: " + quota + ": '" + value + "' (expected a number).");
        }
        restoreQuota(namespace, quota);
        changes.add(new QuotaChange(namespace, quota, value, by.user(), Instant.now(), because));
    }

    @Override
    public void restoreQuota(String namespace, String quota) {
        changes.removeIf(change -> isOf(change, namespace, quota));
    }

    Optional<QuotaChange> change(String namespace, String quota) {
        return changes.stream().filter(change -> isOf(change, namespace, quota)).findFirst();
    }

    private static boolean isOf(QuotaChange change, String namespace, String quota) {
        return change.namespace().equals(namespace) && change.quota().equals(quota);
    }
}
