package io.rollcall.cli.namespace;

import io.rollcall.admin.NamespaceTypes.Ca;
import io.rollcall.admin.NamespaceTypes.NamespaceConfiguration;
import io.rollcall.admin.NamespaceTypes.NamespaceEnrollment;
import io.rollcall.admin.NamespaceTypes.Origin;
import io.rollcall.cli.connection.Reply;
import io.rollcall.cli.output.Formats;
import io.rollcall.cli.output.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Prints the administration API's description of a namespace. */
final class NamespaceFormat {

    private NamespaceFormat() {}

    static void print(Output output, Reply<NamespaceConfiguration> reply) {
        if (output.isJson()) {
            output.json(reply);
            return;
        }
        NamespaceConfiguration namespace = reply.value();
        List<List<String>> rows = new ArrayList<>();
        if (namespace.origin().team() != null) {
            rows.add(List.of("team", namespace.origin().team()));
        }
        rows.add(List.of("type", type(namespace.origin())));
        if (namespace.configuration().enrollment() != null) {
            addEnrollment(rows, namespace.configuration().enrollment());
        }
        namespace
                .configuration()
                .settings()
                .forEachEntry(
                        (key, value) -> rows.add(List.of(key, value.isObject() ? rule(value) : value.asString(""))));
        output.table(List.of("namespace", namespace.name()), rows);
    }

    static String type(Origin namespace) {
        String ownCa = namespace.imported() ? "file-based" : "external";
        return namespace.managed() ? "managed" : ownCa;
    }

    private static String schedule(Ca ca) {
        String state = switch (ca.state()) {
            case "pending" -> "trusted, signs by " + Formats.time(ca.signsFrom());
            case "signing" -> "signs since " + Formats.time(ca.signsFrom());
            default -> "trusted, no longer signs";
        };
        return state + (ca.retiresAt() == null ? "" : ", retires by " + Formats.time(ca.retiresAt()));
    }

    private static void addEnrollment(List<List<String>> rows, NamespaceEnrollment enrollment) {
        rows.add(List.of("created", Formats.time(enrollment.createdAt()) + " by " + enrollment.createdBy()));
        rows.add(List.of(
                "identities", enrollment.identities() + " enrolled, " + enrollment.outdatedIdentities() + " outdated"));
        enrollment.cas().forEach(ca -> rows.add(List.of("CA " + ca.generation(), schedule(ca))));
        if (enrollment.kubernetesJoinToken() != null) {
            rows.add(List.of("lifetime for pods", enrollment.podCredentialLifetime()));
            rows.add(List.of("audience for pods", enrollment.kubernetesAudience()));
            rows.add(List.of("join token for pods", enrollment.kubernetesJoinToken()));
        }
    }

    /** Formats a namespace's Kubernetes rule in the syntax of the option {@code --kubernetes}. */
    static String rule(JsonNode rule) {
        return rule.propertyStream()
                        .filter(part -> !part.getKey().equals("jwks-ca"))
                        .map(part -> part.getKey() + "=" + part.getValue().asString(""))
                        .collect(Collectors.joining(","))
                + (rule.has("jwks-ca") ? " (with a jwks-ca)" : "");
    }
}
