package io.rollcall.server;

import io.rollcall.server.auth.Authenticator;
import io.rollcall.server.auth.Connections;
import io.rollcall.server.auth.TokenCache;
import io.rollcall.server.auth.trust.CertificateBlocklist;
import io.rollcall.server.auth.trust.ClientTrustManager;
import io.rollcall.server.auth.trust.TrustPolicies;
import io.rollcall.server.auth.trust.TrustPolicyLoader;
import io.rollcall.server.auth.trust.TrustPolicyReload;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.console.AdmissionConsole;
import io.rollcall.server.limits.NamespaceQuotas;
import io.rollcall.server.limits.QuotaOverrides;
import java.io.IOException;
import java.util.Optional;

/**
 * The components that authenticate callers and track their connections. The components include each namespace's quotas
 * and trust policy (the rules for accepting certificates and tokens). Quotas and trust policies come from the
 * configuration file and from changes made in the console.
 */
final class IdentityComponents {
    final TrustPolicies policies;
    final TokenCache tokens = new TokenCache();
    final TrustPolicyReload reload;
    final NamespaceQuotas quotas;
    final QuotaOverrides overrides;
    final AdmissionConsole admission;
    final ClientTrustManager trust;
    final Connections connections;
    final Authenticator authenticator;

    IdentityComponents(GatewayConfig config, CoreComponents core) throws IOException {
        CertificateBlocklist blocks = new CertificateBlocklist(core.consoleStore);
        policies = new TrustPolicies(blocks::contains);
        blocks.onChange(namespace -> {
            policies.advanceGeneration(namespace);
            core.changes.reported(Optional.of(namespace));
        });
        TrustPolicyLoader loader = new TrustPolicyLoader(
                policies, core.clock, core.alarms, core.audit.access(), core.threads.timers, core.threads.fetchers);
        reload = TrustPolicyReload.begin(config.identity(), loader, policies, core.reports, core.clock);
        overrides = new QuotaOverrides(core.consoleStore);
        quotas = new NamespaceQuotas(config.quotas(), overrides);
        overrides.onChange(namespace -> {
            quotas.refresh();
            core.changes.reported(Optional.of(namespace));
        });
        // Refresh the quotas in case another gateway changed a quota override before the listener above was added.
        quotas.refresh();
        admission = new AdmissionConsole(blocks, overrides, quotas, core.clock);
        trust = new ClientTrustManager(policies, core.clock);
        connections = new Connections(policies, quotas::maxConnections, trust, tokens, core.audit.access(), core.clock);
        authenticator = new Authenticator(trust, connections, tokens, core.audit.access());
    }
}
