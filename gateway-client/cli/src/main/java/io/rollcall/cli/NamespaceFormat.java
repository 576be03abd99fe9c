package io.rollcall.cli;

import static io.rollcall.cli.AdminCommand.text;
import static io.rollcall.cli.AdminCommand.time;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Prints the administration API's description of a namespace. */
final class NamespaceFormat {

    private NamespaceFormat() {}

    static void print(Output output, JsonNode namespace) {
        if (output.isJson()) {
            output.json(Json.fields(namespace));
            return;
        }
        List<List<String>> rows = new ArrayList<>();
        if (namespace.hasNonNull("team")) {
            rows.add(List.of("team", text(namespace, "team")));
        }
        rows.add(List.of("type", type(namespace)));
        if (namespace.hasNonNull("enrollment")) {
            addEnrollment(rows, namespace.path("enrollment"));
        }
        namespace
                .path("settings")
                .forEachEntry((key, value) -> rows.add(List.of(key, value.isObject() ? rule(value) : value.asText())));
        output.table(List.of("namespace", text(namespace, "name")), rows);
    }

    static String type(JsonNode namespace) {
        String ownCa = namespace.path("imported").asBoolean() ? "file-based" : "external";
        return namespace.path("managed").asBoolean() ? "managed" : ownCa;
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

    private static void addEnrollment(List<List<String>> rows, JsonNode enrollment) {
        rows.add(List.of("created", time(enrollment, "created_at") + " by " + text(enrollment, "created_by")));
        rows.add(List.of(
                "identities",
                text(enrollment, "identities") + " enrolled, " + text(enrollment, "outdated_identities")
                        + " outdated"));
        enrollment.path("cas").forEach(ca -> rows.add(List.of("CA " + text(ca, "generation"), schedule(ca))));
        if (enrollment.hasNonNull("kubernetes_join_token")) {
            rows.add(List.of("lifetime for pods", text(enrollment, "pod_credential_lifetime")));
            rows.add(List.of("audience for pods", text(enrollment, "kubernetes_audience")));
            rows.add(List.of("join token for pods", text(enrollment, "kubernetes_join_token")));
        }
    }

    /** Formats a namespace's Kubernetes rule in the syntax of the option {@code --kubernetes}. */
    static String rule(JsonNode rule) {
        return rule.propertyStream()
                        .filter(part -> !part.getKey().equals("jwks-ca"))
                        .map(part -> part.getKey() + "=" + part.getValue().asText())
                        .collect(Collectors.joining(","))
                + (rule.has("jwks-ca") ? " (with a jwks-ca)" : "");
    }
}
