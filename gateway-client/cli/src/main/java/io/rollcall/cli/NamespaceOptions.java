package io.rollcall.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/** The settings of a namespace, as options of {@code namespace create} and {@code namespace configure}. */
final class NamespaceOptions {

    /**
     * The keys that the option {@code --kubernetes} accepts, apart from {@link #CA_KEY}. Each key is a field name of
     * the administration API, with hyphens in place of underscores.
     */
    static final List<String> RULE_KEYS =
            List.of("namespace", "service-account", "stateful-set", "node-ids", "issuer", "jwks");

    private static final String CA_KEY = "jwks-ca";

    private static final String WHEN_EMPTY_RISK =
            "Never use when-empty for a cluster with disks: after an outage, an empty cluster could replace the old one,"
                    + " whose members are then refused.";

    @Option(
            names = "--credential-lifetime",
            paramLabel = "DURATION",
            converter = LifetimeConverter.class,
            description = "Lifetime of certificates and tokens, 30s to 7d. Ephemeral nodes get at most 1h. The initial"
                    + " value, 'default', selects 1h for pods and 24h for other nodes.")
    private @Nullable Lifetime lifetime;

    /** @param seconds the lifetime, or null if the user has passed {@code default} */
    record Lifetime(@Nullable Long seconds) {}

    static final class LifetimeConverter implements ITypeConverter<Lifetime> {
        @Override
        public Lifetime convert(String text) {
            return new Lifetime(text.equals("default") ? null : new SecondsConverter().convert(text));
        }
    }

    @Option(
            names = "--discovery-credentials",
            paramLabel = "KIND",
            description =
                    "What xDS clients need: 'both' a certificate and a token, or only a 'certificate'. Initially both.")
    private @Nullable String discovery;

    @Option(
            names = "--bootstrap-policy",
            paramLabel = "POLICY",
            description =
                    "'once' bootstraps the cluster again only after a reset. 'when-empty', for in-memory clusters, also does"
                            + " so when a node waits and no ready member is left. " + WHEN_EMPTY_RISK
                            + " Initially the gateway's bootstrap-policy, which defaults to once.")
    private @Nullable String bootstrapPolicy;

    @Option(
            names = "--set",
            paramLabel = "SETTING=VALUE",
            description =
                    "Sets heartbeat-interval, node-timeout or a quota, such as quota-nodes=500. The value 'default'"
                            + " selects what a new namespace of the same kind gets. Repeatable.")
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
                    + " optionally jwks-ca (a file). 'none' removes the rule, but does not revoke its pods.")
    private @Nullable String kubernetes;

    /** Returns the API's fields for the options that were given. */
    Map<String, @Nullable Object> fields() {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("discovery_credentials", discovery);
        fields.put("bootstrap_policy", bootstrapPolicy);
        fields.values().removeIf(Objects::isNull);
        if (lifetime != null) {
            fields.put("credential_lifetime", lifetime.seconds());
        }
        settings.forEach((name, value) -> fields.putIfAbsent(field(name), value));
        if (kubernetes != null) {
            fields.put("kubernetes", kubernetes.equals("none") ? null : rule(kubernetes));
        }
        return fields;
    }

    private static Map<String, String> rule(String text) {
        Map<String, String> rule = new LinkedHashMap<>();
        for (String part : text.split(",", -1)) {
            String[] pair = part.split("=", 2);
            boolean isKnown = pair.length == 2 && (RULE_KEYS.contains(pair[0]) || pair[0].equals(CA_KEY));
            if (!isKnown
                    || rule.put(field(pair[0]), pair[0].equals(CA_KEY) ? certificates(pair[1]) : pair[1]) != null) {
                throw new IllegalArgumentException(
                        "--kubernetes: '" + part + "' is unknown or repeated (expected: KEY=VALUE with one of the keys "
                                + String.join(", ", RULE_KEYS) + ", " + CA_KEY + ")");
            }
        }
        return rule;
    }

    static String field(String key) {
        return key.replace('-', '_');
    }

    private static String certificates(String file) {
        try {
            return NamespaceFile.certificates(file, Files.readAllBytes(Path.of(file)));
        } catch (IOException e) {
            throw new IllegalArgumentException("--kubernetes: cannot read the jwks-ca file " + file, e);
        }
    }
}
