package io.rollcall.server.admin.actions;

import io.rollcall.server.tenant.state.KubernetesRule;
import io.rollcall.server.tenant.state.NodeIdRange;

/** A Kubernetes rule as text, as the console's form and the API show it. */
public record KubernetesRuleFields(
        String namespace,
        String serviceAccount,
        String statefulSet,
        String nodeIds,
        String issuer,
        String jwks,
        String jwksCa) {
    static final KubernetesRuleFields EMPTY = new KubernetesRuleFields("", "", "", "", "", "", "");

    public static KubernetesRuleFields of(KubernetesRule rule) {
        return new KubernetesRuleFields(
                rule.namespace(),
                rule.serviceAccount(),
                rule.statefulSet(),
                rule.nodeIds().toString(),
                rule.issuer(),
                rule.jwks(),
                rule.jwksCa());
    }

    KubernetesRule parse() {
        return new KubernetesRule(
                namespace, serviceAccount, statefulSet, NodeIdRange.parse(nodeIds), issuer, jwks, jwksCa);
    }
}
