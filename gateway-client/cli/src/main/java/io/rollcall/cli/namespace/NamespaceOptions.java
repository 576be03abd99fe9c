package io.rollcall.cli.namespace;

import io.rollcall.cli.output.Output;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** The settings of a namespace, as options of {@code namespace create} and {@code namespace configure}. */
final class NamespaceOptions {

    private static final String WHEN_EMPTY_RISK =
            "Never use when-empty for a cluster with disks: after an outage, an empty cluster could replace the old one,"
                    + " whose members are then refused.";

    @Option(
            names = "--bootstrap-policy",
            paramLabel = "POLICY",
            completionCandidates = Policies.class,
            description =
                    "'once' bootstraps the cluster again only after a reset. 'when-empty', for in-memory clusters, also does"
                            + " so when a node waits and no ready member is left. " + WHEN_EMPTY_RISK
                            + " Initially the gateway's bootstrap-policy, which defaults to once.")
    private @Nullable String bootstrapPolicy;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Sets any key of a namespace, in the notation of its file, such as node-timeout=1m,"
                    + " credential-lifetime=2h or quota-nodes=500. The value 'default' selects what a new namespace of"
                    + " the same kind gets. Repeatable.")
    private Map<String, String> settings = new LinkedHashMap<>();

    void warnIfRisky(Output output) {
        if ("when-empty".equals(bootstrapPolicy) || settings.containsValue("when-empty")) {
            output.note(WHEN_EMPTY_RISK);
        }
    }

    @Option(
            names = "--kubernetes",
            paramLabel = "RULE",
            description = "Lets the pods of a StatefulSet enroll with their service account's token. The rule is a"
                    + " comma-separated list of KEY=VALUE with the keys namespace, service-account, stateful-set and"
                    + " node-ids. For another Kubernetes cluster than the gateway's, add issuer, jwks (a URL) and"
                    + " optionally jwks-ca (a file). 'default' removes the rule, but does not revoke its pods.")
    private @Nullable String kubernetes;

    /** Returns the document with the keys that the options set. */
    ObjectNode document() {
        Map<String, String> all = new LinkedHashMap<>(settings);
        Optional.ofNullable(bootstrapPolicy).ifPresent(policy -> all.put("bootstrap-policy", policy));
        Optional.ofNullable(kubernetes).ifPresent(rule -> all.put("kubernetes", rule));
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        all.forEach((key, value) -> document.set(
                key, key.equals("kubernetes") && value.contains("=") ? rule(value) : StringNode.valueOf(value)));
        return document;
    }

    private static JsonNode rule(String text) {
        ObjectNode rule = JsonNodeFactory.instance.objectNode();
        for (String part : text.split(",", -1)) {
            String[] pair = part.split("=", 2);
            if (pair.length < 2 || rule.has(pair[0])) {
                throw new IllegalArgumentException(
                        "--kubernetes: '" + part + "' is malformed or repeated (expected: KEY=VALUE)");
            }
            rule.put(pair[0], pair[1]);
        }
        return rule;
    }

    static final class Policies implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return List.of("once", "when-empty").iterator();
        }
    }
}
