package io.rollcall.server.tenant.state;

import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Lets the pods of one StatefulSet enroll with their service account's token. A pod's node id is the first id of the
 * range plus the pod's ordinal.
 *
 * @param namespace the Kubernetes namespace of the pods
 * @param issuer the {@code iss} claim of the tokens, or empty for the Kubernetes cluster in which the gateway runs
 * @param jwks the HTTPS URL of the issuer's key set; empty if and only if {@code issuer} is empty
 * @param jwksCa the PEM certificates that verify {@code jwks}, or empty for the JVM's trust store
 */
public record KubernetesRule(
        String namespace,
        String serviceAccount,
        String statefulSet,
        NodeIdRange nodeIds,
        String issuer,
        String jwks,
        String jwksCa) {
    private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?");

    /** @throws IllegalArgumentException if a value is invalid; the message names it */
    public KubernetesRule {
        requireName("namespace", namespace);
        requireName("service account", serviceAccount);
        requireName("StatefulSet", statefulSet);
        if (issuer.isEmpty() != jwks.isEmpty() || (jwks.isEmpty() && !jwksCa.isEmpty())) {
            throw new IllegalArgumentException("for another Kubernetes cluster than the gateway's, set both the issuer"
                    + " and the JWKS URL; otherwise, set neither them nor the JWKS CA");
        }
    }

    /** Creates a rule from the Kubernetes settings in a namespace's definition. Returns null if the map is empty. */
    static @Nullable KubernetesRule of(Map<String, String> keys) {
        if (keys.isEmpty()) {
            return null;
        }
        return new KubernetesRule(
                keys.getOrDefault("namespace", ""),
                keys.getOrDefault("service-account", ""),
                keys.getOrDefault("stateful-set", ""),
                NodeIdRange.parse(keys.getOrDefault("node-ids", "")),
                keys.getOrDefault("issuer", ""),
                keys.getOrDefault("jwks", ""),
                keys.getOrDefault("jwks-ca", ""));
    }

    private static void requireName(String field, String value) {
        if (!NAME.matcher(value).matches()) {
            throw new IllegalArgumentException("invalid Kubernetes " + field
                    + " (expected: a name of lowercase letters, digits, dots and hyphens)");
        }
    }

    /**
     * Returns the audience that a pod's token needs to enroll in a Rollcall namespace. The audience includes the trust
     * domain, so that an installation with another trust domain refuses the token. Otherwise, whoever runs a staging
     * gateway could replay the tokens that it receives at the production gateway.
     */
    public static String audience(String trustDomain, String rollcallNamespace) {
        return "rollcall/" + trustDomain + "/" + rollcallNamespace;
    }

    /** Returns the {@code sub} claim of the pods' tokens. */
    public String subject() {
        return "system:serviceaccount:" + namespace + ":" + serviceAccount;
    }
}
