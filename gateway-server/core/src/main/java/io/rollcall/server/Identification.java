package io.rollcall.server;

import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.console.AdmissionConsole;
import io.rollcall.server.console.StoredCertificateBlocks;
import io.rollcall.server.console.StoredQuotaOverrides;
import io.rollcall.server.identity.Authenticator;
import io.rollcall.server.identity.ClientTrust;
import io.rollcall.server.identity.Connections;
import io.rollcall.server.identity.TokenCache;
import io.rollcall.server.identity.TrustPolicies;
import io.rollcall.server.identity.TrustPolicyLoader;
import io.rollcall.server.identity.TrustPolicyReload;
import io.rollcall.server.quota.NamespaceQuotas;
import java.io.IOException;
import java.util.Optional;

/**
 * Identifies callers: the namespaces' trust policies and quotas, as configured and as changed in the console, and the
 * identified connections.
 */
final class Identification {
    final TrustPolicies policies;
    final TokenCache tokens = new TokenCache();
    final TrustPolicyReload reload;
    final NamespaceQuotas quotas;
    final StoredQuotaOverrides overrides;
    final AdmissionConsole admission;
    final ClientTrust trust;
    final Connections connections;
    final Authenticator authenticator;

    Identification(GatewayConfig config, Foundation base) throws IOException {
        StoredCertificateBlocks blocks = new StoredCertificateBlocks(base.consoleStore);
        policies = new TrustPolicies(blocks);
        blocks.onChange(namespace -> {
            policies.renew(namespace);
            base.changes.reported(Optional.of(namespace));
        });
        TrustPolicyLoader loader = new TrustPolicyLoader(
                policies, base.clock, base.alarms, base.audit.access(), base.threads.timers, base.threads.fetchers);
        reload = TrustPolicyReload.begin(config.identity(), loader, policies, base.reports, base.clock);
        overrides = new StoredQuotaOverrides(base.consoleStore);
        quotas = new NamespaceQuotas(config.quotas(), overrides);
        overrides.onChange(namespace -> {
            quotas.refresh();
            base.changes.reported(Optional.of(namespace));
        });
        quotas.refresh(); // another gateway may have changed one in between
        admission = new AdmissionConsole(blocks, overrides, quotas, base.clock);
        trust = new ClientTrust(policies, base.clock);
        connections = new Connections(policies, quotas, trust, tokens, base.audit.access(), base.clock);
        authenticator = new Authenticator(trust, connections, tokens, base.audit.access());
    }
}
