package io.rollcall.server.admin.actions;

import io.rollcall.server.tenant.state.KubernetesRule;
import io.rollcall.server.tenant.state.NodeIdRange;

/**
 * The fields of a Kubernetes rule as strings, for the console's form and the API. The rule determines which pods may
 * enroll in a namespace.
 */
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
