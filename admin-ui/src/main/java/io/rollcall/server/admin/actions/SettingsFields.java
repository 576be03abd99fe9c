package io.rollcall.server.admin.actions;

import io.javalin.http.Context;
import io.rollcall.server.admin.page.Parameters;
import io.rollcall.server.tenant.state.IssuanceRules;
import io.rollcall.server.tenant.state.KubernetesRule;
import io.rollcall.text.Durations;

/**
 * The values in the form that creates or configures a managed namespace. The bootstrap policy is a field only when the
 * form creates a namespace.
 */
public record SettingsFields(
        String lifetime, boolean certificateOnlyDiscovery, String bootstrapPolicy, KubernetesRuleFields rule) {

    static SettingsFields of(IssuanceRules settings, String bootstrapPolicy) {
        String lifetime = settings.explicitLifetime() == null ? "" : Durations.format(settings.explicitLifetime());
        KubernetesRule rule = settings.kubernetes();
        KubernetesRuleFields fields = rule == null ? KubernetesRuleFields.EMPTY : KubernetesRuleFields.of(rule);
        return new SettingsFields(lifetime, settings.certificateOnlyDiscovery(), bootstrapPolicy, fields);
    }

    static SettingsFields submitted(Context ctx) {
        return new SettingsFields(
                Parameters.formValue(ctx, "lifetime"),
                ctx.formParam("certificate_only") != null,
                Parameters.formValue(ctx, "bootstrap_policy"),
                new KubernetesRuleFields(
                        Parameters.formValue(ctx, "pod_namespace"),
                        Parameters.formValue(ctx, "service_account"),
                        Parameters.formValue(ctx, "stateful_set"),
                        Parameters.formValue(ctx, "node_ids"),
                        Parameters.formValue(ctx, "issuer"),
                        Parameters.formValue(ctx, "jwks"),
                        Parameters.formValue(ctx, "jwks_ca").replace("\r\n", "\n")));
    }

    public boolean hasKubernetesRule() {
        return !rule.equals(KubernetesRuleFields.EMPTY);
    }

    /** @throws IllegalArgumentException if a field is invalid; the message names it */
    IssuanceRules parse() {
        return new IssuanceRules(
                lifetime.isEmpty() ? null : Parameters.duration("credential lifetime", lifetime),
                certificateOnlyDiscovery,
                hasKubernetesRule() ? rule.parse() : null);
    }
}
