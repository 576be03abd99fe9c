package io.rollcall.cli;

import static io.rollcall.cli.AdminCommand.text;
import static io.rollcall.cli.AdminCommand.time;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.text.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Prints the administration API's description of a namespace. */
final class ManagedNamespaceFormat {

    private ManagedNamespaceFormat() {}

    static void print(Output output, JsonNode namespace) {
        if (output.isJson()) {
            output.json(Json.fields(namespace));
            return;
        }
        List<List<String>> rows = new ArrayList<>();
        if (namespace.hasNonNull("team")) {
            rows.add(List.of("team", text(namespace, "team")));
        }
        if (namespace.has("cas")) {
            addEnrollment(rows, namespace);
        } else {
            rows.add(List.of("type", type(namespace)));
        }
        namespace
                .path("settings")
                .forEachEntry((field, value) -> rows.add(List.of(field.replace('_', '-'), value.asText())));
        output.table(List.of("namespace", text(namespace, "name")), rows);
    }

    static String type(JsonNode namespace) {
        String ownCa = namespace.path("imported").asBoolean() ? "file-based" : "external";
        return namespace.path("managed").asBoolean() ? "managed" : ownCa;
    }

    private static void addEnrollment(List<List<String>> rows, JsonNode namespace) {
        rows.add(List.of("created", time(namespace, "created_at") + " by " + text(namespace, "created_by")));
        if (namespace.hasNonNull("delete_when_idle")) {
            rows.add(List.of("delete when idle", duration(namespace, "delete_when_idle")));
        }
        rows.add(List.of("credential lifetime", duration(namespace, "credential_lifetime")));
        rows.add(List.of("discovery credentials", text(namespace, "discovery_credentials")));

        rows.add(List.of(
                "identities",
                text(namespace, "identities") + " enrolled, " + text(namespace, "outdated_identities") + " outdated"));
        namespace.path("cas").forEach(ca -> rows.add(List.of("CA " + text(ca, "generation"), schedule(ca))));
        if (namespace.hasNonNull("kubernetes")) {
            rows.add(List.of("kubernetes", rule(namespace.path("kubernetes"))));
            rows.add(List.of("lifetime for pods", duration(namespace, "pod_credential_lifetime")));
            rows.add(List.of("audience for pods", text(namespace, "kubernetes_audience")));
            rows.add(List.of("join token for pods", text(namespace, "kubernetes_join_token")));
        }
    }

    private static String duration(JsonNode namespace, String field) {
        return Durations.format(Duration.ofSeconds(namespace.path(field).asLong()));
    }

    private static String schedule(JsonNode ca) {
        String state =
                switch (text(ca, "state")) {
                    case "pending" -> "trusted, signs by " + time(ca, "signs_from");
                    case "signing" -> "signs since " + time(ca, "signs_from");
                    default -> "trusted, no longer signs";
                };
        return state + (ca.hasNonNull("retires_at") ? ", retires by " + time(ca, "retires_at") : "");
    }

    /** Formats a namespace's Kubernetes rule in the syntax of the option {@code --kubernetes}. */
    static String rule(JsonNode rule) {
        return NamespaceOptions.RULE_KEYS.stream()
                        .map(key -> key + "=" + text(rule, NamespaceOptions.field(key)))
                        .filter(pair -> !pair.endsWith("="))
                        .collect(Collectors.joining(","))
                + (text(rule, "jwks_ca").isEmpty() ? "" : " (with a jwks-ca)");
    }
}
