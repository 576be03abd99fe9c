package io.rollcall.server.admin.actions;

import io.javalin.http.Context;
import io.rollcall.server.admin.page.Parameters;
import io.rollcall.server.tenant.state.IssuanceRules;
import io.rollcall.server.tenant.state.KubernetesRule;
import io.rollcall.server.tenant.state.NodeIdRange;
import io.rollcall.text.Durations;

/**
 * The text of the form that creates or configures a managed namespace. The fields from {@code podNamespace} on are its
 * Kubernetes rule. Only the form for a new namespace has the bootstrap policy.
 */
public record SettingsFields(
        String lifetime,
        boolean certificateOnlyDiscovery,
        String bootstrapPolicy,
        String podNamespace,
        String serviceAccount,
        String statefulSet,
        String nodeIds,
        String issuer,
        String jwks,
        String jwksCa) {

    static SettingsFields of(IssuanceRules settings, String bootstrapPolicy) {
        String lifetime = Durations.format(settings.credentialLifetime());
        KubernetesRule rule = settings.kubernetes();
        return rule == null
                ? new SettingsFields(
                        lifetime, settings.certificateOnlyDiscovery(), bootstrapPolicy, "", "", "", "", "", "", "")
                : new SettingsFields(
                        lifetime,
                        settings.certificateOnlyDiscovery(),
                        bootstrapPolicy,
                        rule.namespace(),
                        rule.serviceAccount(),
                        rule.statefulSet(),
                        rule.nodeIds().toString(),
                        rule.issuer(),
                        rule.jwks(),
                        rule.jwksCa());
    }

    static SettingsFields submitted(Context ctx) {
        return new SettingsFields(
                Parameters.formValue(ctx, "lifetime"),
                ctx.formParam("certificate_only") != null,
                Parameters.formValue(ctx, "bootstrap_policy"),
                Parameters.formValue(ctx, "pod_namespace"),
                Parameters.formValue(ctx, "service_account"),
                Parameters.formValue(ctx, "stateful_set"),
                Parameters.formValue(ctx, "node_ids"),
                Parameters.formValue(ctx, "issuer"),
                Parameters.formValue(ctx, "jwks"),
                Parameters.formValue(ctx, "jwks_ca").replace("\r\n", "\n"));
    }

    public boolean hasKubernetesRule() {
        return !(podNamespace + serviceAccount + statefulSet + nodeIds + issuer + jwks + jwksCa).isEmpty();
    }

    /** @throws IllegalArgumentException if a field is invalid; the message names it */
    IssuanceRules parse() {
        return new IssuanceRules(
                Parameters.duration("credential lifetime", lifetime),
                certificateOnlyDiscovery,
                hasKubernetesRule()
                        ? new KubernetesRule(
                                podNamespace,
                                serviceAccount,
                                statefulSet,
                                NodeIdRange.parse(nodeIds),
                                issuer,
                                jwks,
                                jwksCa)
                        : null);
    }
}
