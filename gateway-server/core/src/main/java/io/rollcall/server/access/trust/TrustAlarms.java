package io.rollcall.server.access.trust;

import io.rollcall.server.access.cert.RevocationList;
import io.rollcall.server.access.cert.TrustBundle;
import io.rollcall.server.access.cert.TrustMaterial;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.NamespaceName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Raises and clears the alarms about problems with the CAs and CRLs in use, such as an expired CA or an outdated CRL.
 *
 * @param namespace the namespace that the CAs and CRLs belong to, or empty if they authenticate the other gateways of a
 *     gateway cluster
 */
public record TrustAlarms(Alarms alarms, Optional<NamespaceName> namespace) {
    public void update(TrustMaterial active, Instant now) {
        checkAuthorities(active.bundle(), now);
        checkRevocationList(active.revocations(), now);
    }

    void clear() {
        alarms.clear(new Subject(AlarmType.CA_EXPIRED, namespace));
        alarms.clear(new Subject(AlarmType.REVOCATION_LIST, namespace));
    }

    private void checkAuthorities(TrustBundle bundle, Instant now) {
        Subject subject = new Subject(AlarmType.CA_EXPIRED, namespace);
        List<String> expired = bundle.describeExpired(now);
        if (expired.isEmpty()) {
            alarms.clear(subject);
        } else {
            alarms.raise(
                    subject,
                    "CAs in " + bundleName() + " have expired: " + String.join(", ", expired),
                    "certificates that chain only to these CAs are refused; other CAs are not affected",
                    "renew the expired CA certificates, or remove them from the bundle");
        }
    }

    private void checkRevocationList(RevocationList revocations, Instant now) {
        Subject subject = new Subject(AlarmType.REVOCATION_LIST, namespace);
        Optional<Instant> due = revocations.nextUpdate().filter(now::isAfter);
        if (due.isPresent()) {
            alarms.raise(
                    subject,
                    (namespace.isPresent() ? "the CRL" : "peer-crl") + " has been out of date since " + due.get(),
                    "the CRL stays active, but more recent revocations are not enforced",
                    "replace the file with the CA's current CRL");
        } else if (!revocations.unverified().isEmpty()) {
            alarms.raise(
                    subject,
                    "the CRL issued by '" + revocations.unverified().getFirst() + "' is not signed by a CA in "
                            + bundleName(),
                    "the CRL revokes no certificate that a CA in the bundle has issued",
                    "if the CRL's CA was removed, remove the CRL too; otherwise, install the correct CRL or add its CA");
        } else {
            alarms.clear(subject);
        }
    }

    private String bundleName() {
        return namespace.isPresent() ? "the trust bundle" : "peer-ca";
    }
}
