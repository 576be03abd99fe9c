package io.rollcall.server.tenant.restore;

import static io.rollcall.server.base.config.NamespaceKey.DISCOVERY_CREDENTIALS;

import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.NamespaceSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Carries over the later changes that have made a namespace refuse some callers' tokens (I6). Each key is decided
 * alone. A change that only admits more is not copied, because it may be the reason for the restore.
 */
record StricterTokenRules(CarryOver carryOver) {

    ExternalTrust apply(ExternalTrust trust, ExternalTrust later) {
        ExternalTrust result = trust;
        // Adding token-claims admits more tokens, because they then need not name their node.
        if (!trust.tokenClaims().isEmpty() && !trust.tokenClaims().equals(later.tokenClaims())) {
            result = withLater(ExternalTrust.CLAIMS, result, later);
        }
        if (!trust.audience().equals(later.audience())) {
            result = withLater(ExternalTrust.AUDIENCE, result, later);
        }
        if (maxLifetime(later).compareTo(maxLifetime(trust)) < 0) {
            result = withLater(ExternalTrust.MAX_LIFETIME, result, later);
        }
        return result;
    }

    NamespaceSettings apply(String namespace, NamespaceSettings settings, NamespaceSettings later) {
        if (!settings.allowsDiscoveryWithoutToken() || later.allowsDiscoveryWithoutToken()) {
            return settings;
        }
        report(namespace, DISCOVERY_CREDENTIALS.name(), true);
        return settings.with(DISCOVERY_CREDENTIALS, later.get(DISCOVERY_CREDENTIALS));
    }

    private Duration maxLifetime(ExternalTrust trust) {
        return trust.maxTokenLifetime().orElse(carryOver.maxTokenLifetime());
    }

    private ExternalTrust withLater(String key, ExternalTrust trust, ExternalTrust later) {
        Map<String, String> options = new HashMap<>(trust.options());
        options.compute(key, (_, _) -> later.options().get(key));
        report(trust.name().value(), key, options.containsKey(key));
        return new ExternalTrust(trust.name(), options, trust.files());
    }

    private void report(String namespace, String key, boolean hasValue) {
        carryOver.report(namespace + ": " + key + (hasValue ? " keeps its later value" : " stays removed"));
    }
}
