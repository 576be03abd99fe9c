package io.rollcall.server.tenant.namespace;

import io.rollcall.server.access.cert.TrustMaterial;
import io.rollcall.server.access.token.KeySetReader;
import io.rollcall.server.access.token.TokenKeys;
import io.rollcall.server.access.trust.TrustPolicyLoader;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord.Source;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import io.rollcall.server.tenant.namespace.record.StoredTrust;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Refuses a trust whose files are valid, but that is probably a mistake (I3). Thread-safe. */
record TrustUpdates(Namespaces records, Clock clock) {
    private static final StoredTrust NO_TRUST = new StoredTrust(Map.of(), Map.of());

    /**
     * Refuses new CAs, CRLs or token options that would undo a revocation or turn off a security check. For example,
     * omitting {@code issuer} would make the gateway accept tokens of any issuer. A request is also refused if it
     * brings a key set or a CRL that cannot work. The {@code force-replace} key overrides these refusals.
     *
     * <p>A trust bundle whose CAs have all expired is always refused, except when a namespace is first imported from
     * the configuration file. That import accepts the bundle, as {@code check-config} does, and raises an alarm.
     *
     * @param trust the files and options that {@code next} stores
     * @throws IllegalArgumentException if the trust is refused; the message gives the value of {@code force-replace}
     */
    void check(@Nullable NamespaceRecord previous, NamespaceRecord next, ExternalTrust trust, TrustMaterial material)
            throws IOException {
        StoredTrust stored = previous == null ? null : previous.external();
        if (stored == null && next.source() != Source.API) {
            return;
        }
        List<String> problems = new ArrayList<>();
        TrustMaterial activeMaterial = TrustMaterial.ofManaged(trust.name(), List.of());
        if (stored != null) {
            ExternalTrust active = records.load(trust.name(), stored);
            problems.addAll(trust.omittedChecks(active));
            activeMaterial = TrustPolicyLoader.stored(active, true);
        }
        problems.addAll(material.checkReplacement(activeMaterial, clock.instant()));
        if (next.source() == Source.API) {
            if (next.changesSince(previous).contains(ExternalTrust.JWKS)) {
                findUnusableKeySet(trust).ifPresent(problems::add);
            }
            problems.addAll(material.describeForeignCrls(activeMaterial));
        }
        if (problems.isEmpty()) {
            return;
        }
        String approval = Objects.requireNonNullElse(stored, NO_TRUST).approvalOf(problems, trust.tokenClaims());
        if (!approval.equals(trust.options().get(ExternalTrust.FORCE))) {
            throw new IllegalArgumentException(
                    String.join("; ", problems) + ". If the change is intended, repeat it with '" + ExternalTrust.FORCE
                            + ": " + approval + "' among the namespace's keys");
        }
    }

    /** An empty key set is a deliberate way to refuse all tokens. */
    private static Optional<String> findUnusableKeySet(ExternalTrust trust) {
        if (trust.jwksUrl().isPresent()) {
            return Optional.empty();
        }
        TokenKeys keys = new KeySetReader(trust.rsaAlgorithm()).load(trust.jwks());
        return keys.count() == 0 && keys.ignored().count() > 0
                ? Optional.of(
                        "the JWKS contains no usable key, so all tokens would be refused (" + keys.ignored() + ")")
                : Optional.empty();
    }
}
