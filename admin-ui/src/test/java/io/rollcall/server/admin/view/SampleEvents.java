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
                Instant.now().minusSeconds(secondsAgo),
                EventKind.CHANGE,
                source(line),
                summary,
                new GatewayEvent.Details(List.of(descriptions), "", List.of(node), Optional.empty()),
                new GatewayEvent.Request(
                        spiffeId(namespace, "node/" + node),
                        "10.0.0." + node % 250 + ":40112",
                        "1f2e3d",
                        "RegisterNode",
                        ""),
                GatewayEvent.Failure.NONE,
                Optional.empty());
    }

    static GatewayEvent.Source source(long line) {
        return new GatewayEvent.Source(EventOrigin.AUDIT_LOG, OptionalLong.of(line), false, true);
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
        List<Integer> nodes =
                namespace.isEmpty() ? List.of() : List.of(Integer.parseInt(claim.substring(claim.indexOf('/') + 1)));
        String caller = spiffeId(namespace.isEmpty() ? "vision-train" : namespace, claim);
        return new GatewayEvent(
                id(namespace, line),
                Instant.now().minusSeconds(secondsAgo),
                EventKind.REFUSAL,
                source(line),
                Formats.capitalized(description),
                new GatewayEvent.Details(List.of(description), message, nodes, Optional.empty()),
                new GatewayEvent.Request(caller, "203.0.113.7:51820", "77aa01", method, ""),
                new GatewayEvent.Failure(reason, reason, "remedy for " + reason),
                Optional.empty());
    }

    private static String spiffeId(String namespace, String claim) {
        return "spiffe://rollcall.test/ns/" + namespace + "/" + claim;
    }

    static EventId id(String namespace, long number) {
        return new EventId(namespace.isEmpty() ? NamespaceName.GATEWAY : namespace, number);
    }
}
