package io.rollcall.server.base.config;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import io.rollcall.server.base.config.NamespaceKey.Part;
import io.rollcall.text.NearestName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Lets the pods of one StatefulSet enroll with their service account's token. A pod's node id is the first id of the
 * range plus the pod's ordinal.
 *
 * <p>Only an administrator of all namespaces may set a rule, because it can make the gateway fetch any URL.
 *
 * @param namespace the Kubernetes namespace of the pods
 * @param issuer the {@code iss} claim of the tokens, or empty for the Kubernetes cluster in which the gateway runs
 * @param jwks the HTTPS URL of the issuer's key set; empty if and only if {@code issuer} is empty. The gateway sends no
 *     credentials to this URL, so the other Kubernetes cluster must let anyone read its keys.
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

    /** The keys of a rule in a {@link NamespaceDocument}, in the order of this record's components. */
    static final List<Part> PARTS = List.of(
            new Part("namespace", true, "Kubernetes namespace of the pods."),
            new Part("service-account", true, "Service account of the pods."),
            new Part("stateful-set", true, "Name of the StatefulSet."),
            new Part("node-ids", true, "A range, such as 1-5. A pod gets the first ID plus its ordinal."),
            new Part(
                    "issuer", false, "Issuer of the tokens, if the pods run outside the gateway's Kubernetes cluster."),
            new Part("jwks", false, "HTTPS URL of that issuer's key set."),
            new Part("jwks-ca", false, "PEM certificates that verify that URL, instead of the JVM's trust store."));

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

    /** @throws IllegalArgumentException unless the value is a map of valid {@link #PARTS} */
    static KubernetesRule parse(JsonNode map) {
        List<String> names = PARTS.stream().map(Part::name).toList();
        checkArgument(map.isObject(), "expected a map with the keys %s, or default for no rule", names);
        map.forEachEntry((name, value) -> {
            checkArgument(names.contains(name), "%s is an unknown key%s", name, NearestName.hint(name, names));
            checkArgument(value.isValueNode() && !value.asString("").isBlank(), "%s needs a single value", name);
        });
        PARTS.forEach(part -> checkArgument(!part.isRequired() || map.has(part.name()), "%s is missing", part.name()));
        List<String> values =
                names.stream().map(name -> map.path(name).asString("").strip()).toList();
        return new KubernetesRule(
                values.get(0),
                values.get(1),
                values.get(2),
                NodeIdRange.parse(values.get(3)),
                values.get(4),
                values.get(5),
                values.get(6));
    }

    /** Returns the values of the {@link #PARTS} that are set, by name. */
    Map<String, String> parts() {
        List<String> values = List.of(namespace, serviceAccount, statefulSet, nodeIds.toString(), issuer, jwks, jwksCa);
        Map<String, String> parts = new LinkedHashMap<>();
        Streams.forEachPair(PARTS.stream().map(Part::name), values.stream(), parts::put);
        return Maps.filterValues(parts, value -> !value.isEmpty());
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

    /** Returns whether the other rule names the same StatefulSet, service account and cluster, whatever its IDs are. */
    public boolean admitsSamePodsAs(@Nullable KubernetesRule other) {
        return other != null
                && other.equals(new KubernetesRule(
                        namespace, serviceAccount, statefulSet, other.nodeIds, issuer, jwks, other.jwksCa));
    }

    /** Returns the {@code sub} claim of the pods' tokens. */
    public String subject() {
        return "system:serviceaccount:" + namespace + ":" + serviceAccount;
    }

    /** Describes which pods may enroll, for the audit log. */
    @Override
    public String toString() {
        return "nodes " + nodeIds + " for StatefulSet " + namespace + "/" + statefulSet + " with service account "
                + serviceAccount + (issuer.isEmpty() ? "" : " of " + issuer + " with keys from " + jwks);
    }
}
