package io.rollcall.server.tenant.restore;

import io.rollcall.server.store.RecordSet;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.tenant.blocklist.CertificateBlock;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.identity.EnrolledKey;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Carries over revoked and removed identities, blocked keys and certificates, and the end of join tokens. */
final class RevokedIdentities {
    private final CarryOver carryOver;
    private final RecordSet restored;
    private final RecordSet previous;

    /** The managed namespaces that both stores have. */
    private final Set<Ref> shared;

    RevokedIdentities(CarryOver carryOver) {
        this.carryOver = carryOver;
        restored = carryOver.restored();
        previous = carryOver.previous();
        shared = restored.all(Kind.NAMESPACE, NamespaceRecord.class).values().stream()
                .flatMap(namespace -> carryOver.previousVersion(namespace).stream())
                .flatMap(namespace -> Stream.ofNullable(namespace.managed()))
                .map(namespace -> namespace.ref())
                .collect(Collectors.toSet());
    }

    void apply() {
        previous.all(Kind.ENROLLED_KEY, EnrolledKey.class).forEach(this::keepBlocked);
        previous.all(Kind.ENROLLED_IDENTITY, EnrolledIdentity.class).forEach(this::keepRevoked);
        if (carryOver.isLater()) {
            restored.all(Kind.ENROLLED_IDENTITY, EnrolledIdentity.class).forEach(this::keepRemoved);
        }
        previous.all(Kind.CERTIFICATE_BLOCK, CertificateBlock.class).forEach(this::keepBlocked);
        previous.all(Kind.JOIN_TOKEN, JoinTokenRecord.class).forEach(this::keepEnded);
    }

    private void keepBlocked(String id, EnrolledKey key) {
        if (!shared.contains(key.namespace())
                || !key.isBlocked()
                || restored.find(Kind.ENROLLED_KEY, id, EnrolledKey.class)
                        .filter(EnrolledKey::isBlocked)
                        .isPresent()) {
            return;
        }
        restored.put(Kind.ENROLLED_KEY, id, key);
        String holder = key.namespace().key(key.identity());
        if (identity(restored, holder).filter(it -> it.key().equals(key.key())).isPresent()) {
            restored.remove(Kind.ENROLLED_IDENTITY, holder);
        }
        carryOver.report(key.namespace().name() + "/" + key.identity() + ": its "
                + (key.revoked() ? "revoked" : "replaced") + " key stays blocked");
    }

    private void keepRevoked(String id, EnrolledIdentity later) {
        Optional<EnrolledIdentity> backedUp = identity(restored, id);
        boolean hasOtherKey =
                backedUp.filter(it -> !it.key().equals(later.key())).isPresent();
        // In a store that does not continue the backup, the revoked key may have come before the backup's key.
        if (shared.contains(later.namespace())
                && later.revocation() != null
                && (hasOtherKey
                        ? carryOver.isLater()
                        : backedUp.map(EnrolledIdentity::revocation).isEmpty())) {
            restored.put(Kind.ENROLLED_IDENTITY, id, later);
            carryOver.report(later.namespace().name() + "/" + later.name() + " stays revoked");
        }
    }

    private void keepRemoved(String id, EnrolledIdentity backedUp) {
        boolean isGone = !previous.contains(Kind.ENROLLED_IDENTITY, id)
                || identity(previous, id)
                        .filter(later -> !later.key().equals(backedUp.key()))
                        .isPresent();
        if (shared.contains(backedUp.namespace()) && backedUp.revocation() == null && isGone) {
            restored.remove(Kind.ENROLLED_IDENTITY, id);
            // Pods and ephemeral nodes come and go by themselves, and would bury the removals that someone has made.
            if (backedUp.pod() == null && !backedUp.ephemeral()) {
                carryOver.report(backedUp.namespace().name() + "/" + backedUp.name() + " stays removed");
            }
        }
    }

    /** A block is kept even if the backup lacks its namespace, which may be defined again with the same CA. */
    private void keepBlocked(String id, CertificateBlock block) {
        if (!restored.contains(Kind.CERTIFICATE_BLOCK, id)) {
            restored.put(Kind.CERTIFICATE_BLOCK, id, block);
            carryOver.report(block.certificate().member() + ": its certificate "
                    + block.certificate().serial() + " stays blocked");
        }
    }

    private void keepEnded(String id, JoinTokenRecord later) {
        restored.find(Kind.JOIN_TOKEN, id, JoinTokenRecord.class)
                .filter(token -> token.state(carryOver.now()) == JoinTokenRecord.State.USABLE)
                .filter(token -> later.uses() > token.uses() || later.revocation() != null)
                .ifPresent(_ -> {
                    restored.put(Kind.JOIN_TOKEN, id, later);
                    if (later.revocation() != null) {
                        carryOver.report(
                                later.namespace().name() + ": the join token " + later.id() + " stays revoked");
                    }
                });
    }

    private static Optional<EnrolledIdentity> identity(RecordSet records, String id) {
        return records.find(Kind.ENROLLED_IDENTITY, id, EnrolledIdentity.class);
    }
}
