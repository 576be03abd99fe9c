package io.rollcall.server.admin;

import io.rollcall.server.admin.ConsoleActions.ActionRefusedException;
import io.rollcall.server.admin.ConsoleActions.Actor;
import io.rollcall.server.tenant.state.CertificateBlock;
import io.rollcall.server.tenant.state.MemberCertificate;
import io.rollcall.server.tenant.state.QuotaChange;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A fake {@link ConsoleAdmission} that keeps the blocked certificates and the changed quotas in memory. Accepts only
 * numeric quota values.
 */
public final class FakeAdmission implements ConsoleAdmission {
    final List<CertificateBlock> blocks = new CopyOnWriteArrayList<>();
    final List<QuotaChange> changes = new CopyOnWriteArrayList<>();

    @Override
    public List<CertificateBlock> blocks() {
        return blocks;
    }

    @Override
    public void block(Actor actor, MemberCertificate certificate, String reason) {
        blocks.add(new CertificateBlock(certificate, actor.user(), Instant.now(), reason));
    }

    @Override
    public void unblock(Actor actor, CertificateBlock block) {
        blocks.remove(block);
    }

    @Override
    public void changeQuota(
            Actor actor, String namespace, String quota, String value, String reason, Optional<QuotaChange> previous)
            throws ActionRefusedException {
        if (!value.matches("\\d+")) {
            throw new ActionRefusedException(
                    "Nothing was changed: " + quota + ": '" + value + "' (expected a number).");
        }
        previous.ifPresent(changes::remove);
        changes.add(new QuotaChange(namespace, quota, value, actor.user(), Instant.now(), reason));
    }

    @Override
    public void restoreQuota(Actor actor, QuotaChange override) {
        changes.remove(override);
    }

    Optional<QuotaChange> change(String namespace, String quota) {
        return changes.stream()
                .filter(change -> matches(change, namespace, quota))
                .findFirst();
    }

    private static boolean matches(QuotaChange change, String namespace, String quota) {
        return change.namespace().equals(namespace) && change.quota().equals(quota);
    }
}
