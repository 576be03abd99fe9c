package io.rollcall.server.admin.view;

import io.rollcall.server.admin.web.Formats;
import io.rollcall.server.base.identity.NamespaceName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Typical sample events. */
public final class SampleEvents {
    private SampleEvents() {}

    static GatewayEvent change(
            long line, String namespace, int secondsAgo, int node, String summary, String... descriptions) {
        return new GatewayEvent(
                id(namespace, line),
                OptionalLong.of(line),
                Instant.now().minusSeconds(secondsAgo),
                EventKind.CHANGE,
                namespace,
                summary,
                List.of(descriptions),
                spiffeId(namespace, "node/" + node),
                "10.0.0." + node % 250 + ":40112",
                "1f2e3d",
                "RegisterNode",
                "",
                "",
                "",
                "",
                List.of(node),
                EventOrigin.AUDIT_LOG,
                Optional.empty(),
                Optional.empty(),
                "",
                false);
    }

    /**
     * Returns a refusal event.
     *
     * @param namespace the caller's namespace, or empty for an unauthenticated caller
     * @param claim the identity that the caller claimed, such as {@code node/7}
     */
    public static GatewayEvent refusal(
            long line, String namespace, int secondsAgo, String claim, String reason, String message) {
        return refusal(line, namespace, secondsAgo, claim, namespace.isEmpty() ? "" : "RegisterNode", reason, message);
    }

    static GatewayEvent refusal(
            long line, String namespace, int secondsAgo, String claim, String method, String reason, String message) {
        String description =
                namespace.isEmpty() ? "a certificate was refused" : claim.replace('/', ' ') + " was refused";
        return new GatewayEvent(
                id(namespace, line),
                OptionalLong.of(line),
                Instant.now().minusSeconds(secondsAgo),
                EventKind.REFUSAL,
                namespace,
                Formats.capitalized(description),
                List.of(description),
                spiffeId(namespace.isEmpty() ? "vision-train" : namespace, claim),
                "203.0.113.7:51820",
                "77aa01",
                method,
                reason,
                reason,
                message,
                "remedy for " + reason,
                namespace.isEmpty() ? List.of() : List.of(Integer.parseInt(claim.substring(claim.indexOf('/') + 1))),
                EventOrigin.AUDIT_LOG,
                Optional.empty(),
                Optional.empty(),
                "",
                false);
    }

    private static String spiffeId(String namespace, String claim) {
        return "spiffe://rollcall.test/ns/" + namespace + "/" + claim;
    }

    static EventId id(String namespace, long number) {
        return new EventId(namespace.isEmpty() ? NamespaceName.GATEWAY : namespace, number);
    }
}
