package io.rollcall.server.admin;

import io.rollcall.server.admin.ConsoleReports.CertificateValidity;
import io.rollcall.server.admin.ConsoleReports.EventKind;
import io.rollcall.server.admin.ConsoleReports.EventOrigin;
import io.rollcall.server.admin.ConsoleReports.GatewayEvent;
import io.rollcall.server.admin.ConsoleReports.RefusalCount;
import io.rollcall.server.admin.page.Formats;
import io.rollcall.server.admin.view.EventId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Typical sample events and credentials for populating a {@link FakeReports}. */
public final class SampleEvents {
    private SampleEvents() {}

    public static void fill(FakeReports reports, String namespace) {
        reports.recordedEvents.addAll(List.of(
                change(
                        1,
                        namespace,
                        3_000,
                        11,
                        "Node 11 registered and became the leader",
                        "node 11 registered",
                        "node 11 became the leader"),
                change(2, namespace, 2_900, 12, "Node 12 registered", "node 12 registered"),
                change(
                        3,
                        namespace,
                        200,
                        11,
                        "Node 11 became the leader in term 68",
                        "node 11 became the leader in term 68"),
                refusal(4, namespace, 130, "node/17", "TOKEN_EXPIRED", "token: expired 12 s ago"),
                refusal(5, "", 65, "node/99", "CERTIFICATE_UNTRUSTED", "not signed by a CA in the trust bundle"),
                change(6, namespace, 60, 17, "Node 17 failed (lease expired)", "node 17 failed (lease expired)"),
                new GatewayEvent(
                        id("", 7),
                        OptionalLong.of(7),
                        Instant.now().minusSeconds(30),
                        EventKind.CONFIGURATION,
                        "",
                        "New certificate cannot be used",
                        List.of("new certificate cannot be used"),
                        "",
                        "",
                        "",
                        "",
                        "CONFIGURATION_INVALID",
                        "CONFIGURATION_INVALID",
                        "server key: /etc/gateway/key.pem does not belong to the certificate",
                        "provide a matching certificate and key",
                        OptionalInt.empty(),
                        EventOrigin.AUDIT_LOG),
                new GatewayEvent(
                        id("", 8),
                        OptionalLong.of(8),
                        Instant.now().minusSeconds(5),
                        EventKind.CONSOLE,
                        "",
                        "console/admin signed in",
                        List.of("console/admin signed in"),
                        "console/admin",
                        "10.4.7.2:40022",
                        "",
                        "",
                        "",
                        "",
                        "",
                        "",
                        OptionalInt.empty(),
                        EventOrigin.AUDIT_LOG)));
        reports.refusalCounts.addAll(List.of(
                new RefusalCount("CERTIFICATE_UNTRUSTED", 1_412, "add its CA to the namespace's trust bundle"),
                new RefusalCount("TOKEN_EXPIRED", 3, "issue a new token, and renew it before it expires"),
                new RefusalCount("PLAINTEXT", 1, "configure the client to use TLS")));
        reports.credentials.addAll(List.of(
                credential("", "CN=gateway.example", 81, 9),
                credential(namespace, "CN=" + namespace + " CA 2025,O=Example", 300, 65),
                credential("orders-raft", "CN=orders CA", 400, 3_250)));
    }

    static CertificateValidity credential(String namespace, String subject, int daysOld, int daysLeft) {
        Instant now = Instant.now();
        return new CertificateValidity(
                namespace,
                subject,
                "6a91f3",
                now.minus(Duration.ofDays(daysOld)),
                now.plus(Duration.ofDays(daysLeft)).plusSeconds(60));
    }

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
                OptionalInt.of(node),
                EventOrigin.AUDIT_LOG);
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
                namespace.isEmpty()
                        ? OptionalInt.empty()
                        : OptionalInt.of(Integer.parseInt(claim.substring(claim.indexOf('/') + 1))),
                EventOrigin.AUDIT_LOG);
    }

    /** Returns an event of a gateway cluster that has no caller. */
    static GatewayEvent withOrigin(long line, EventKind kind, String summary, EventOrigin origin) {
        return new GatewayEvent(
                id("alpha", line),
                OptionalLong.empty(),
                Instant.now(),
                kind,
                "alpha",
                summary,
                List.of(summary),
                "",
                "",
                "",
                "",
                "",
                "",
                "",
                "",
                OptionalInt.empty(),
                origin);
    }

    private static String spiffeId(String namespace, String claim) {
        return "spiffe://rollcall.test/ns/" + namespace + "/" + claim;
    }

    static EventId id(String namespace, long number) {
        return new EventId(namespace.isEmpty() ? ConsoleBackend.GATEWAY : namespace, number);
    }
}
