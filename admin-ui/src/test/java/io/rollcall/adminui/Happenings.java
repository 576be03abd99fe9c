package io.rollcall.adminui;

import io.rollcall.adminui.ConsoleReports.CredentialLife;
import io.rollcall.adminui.ConsoleReports.EventKind;
import io.rollcall.adminui.ConsoleReports.GatewayEvent;
import io.rollcall.adminui.ConsoleReports.RefusalCount;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;

/** Events and credentials of an ordinary day, for a {@link FakeReports}. */
public final class Happenings {
    private Happenings() {}

    public static void fill(FakeReports reports, String namespace) {
        reports.happened.addAll(List.of(
                change(1, namespace, 3_000, 11, "node 11 registered", "node 11 was told to found the cluster, epoch 1"),
                change(2, namespace, 2_900, 12, "node 12 registered"),
                change(3, namespace, 200, 11, "node 11 leads, term 68"),
                refusal(4, namespace, 130, "node/17", "TOKEN_EXPIRED", "token: ended 12 s ago (expected: a valid one)"),
                refusal(5, "", 65, "node/99", "CERTIFICATE_UNTRUSTED", "no CA of the bundle vouches for it"),
                change(6, namespace, 60, 17, "node 17 failed: its lease expired"),
                new GatewayEvent(
                        7,
                        Instant.now().minusSeconds(30),
                        EventKind.CONFIGURATION,
                        "",
                        List.of("new certificate cannot be used"),
                        "",
                        "",
                        "",
                        "",
                        "BAD_MATERIAL",
                        "server key: /etc/gateway/key.pem does not belong to the certificate",
                        "write files that can be used",
                        OptionalInt.empty()),
                new GatewayEvent(
                        8,
                        Instant.now().minusSeconds(5),
                        EventKind.CONSOLE,
                        "",
                        List.of("console/admin signed in"),
                        "console/admin",
                        "10.4.7.2:40022",
                        "",
                        "",
                        "",
                        "",
                        "",
                        OptionalInt.empty())));
        reports.refused.addAll(List.of(
                new RefusalCount("CERTIFICATE_UNTRUSTED", 1_412, "add its CA to the namespace's trust bundle"),
                new RefusalCount("TOKEN_EXPIRED", 3, "issue a token, and renew it before it ends"),
                new RefusalCount("PLAINTEXT", 1, "have the client use TLS")));
        reports.lives.addAll(List.of(
                life("", "CN=gateway.example", 81, 9),
                life(namespace, "CN=" + namespace + " CA 2025,O=Example", 300, 65),
                life("orders-raft", "CN=orders CA", 400, 3_250)));
    }

    static CredentialLife life(String namespace, String subject, int daysOld, int daysLeft) {
        Instant now = Instant.now();
        return new CredentialLife(
                namespace,
                subject,
                "6a91f3",
                now.minus(Duration.ofDays(daysOld)),
                now.plus(Duration.ofDays(daysLeft)).plusSeconds(60));
    }

    static GatewayEvent change(long line, String namespace, int secondsAgo, int node, String... what) {
        return new GatewayEvent(
                line,
                Instant.now().minusSeconds(secondsAgo),
                EventKind.CHANGE,
                namespace,
                List.of(what),
                id(namespace, "node/" + node),
                "10.0.0." + node % 250 + ":40112",
                "1f2e3d",
                "RegisterNode",
                "",
                "",
                "",
                OptionalInt.of(node));
    }

    /** @param claim {@code node/7}; without a namespace: a stranger's */
    public static GatewayEvent refusal(
            long line, String namespace, int secondsAgo, String claim, String reason, String message) {
        return new GatewayEvent(
                line,
                Instant.now().minusSeconds(secondsAgo),
                EventKind.REFUSAL,
                namespace,
                List.of(namespace.isEmpty() ? "a certificate was refused" : claim.replace('/', ' ') + " was refused"),
                id(namespace.isEmpty() ? "vision-train" : namespace, claim),
                "203.0.113.7:51820",
                "77aa01",
                namespace.isEmpty() ? "" : "RegisterNode",
                reason,
                message,
                "what to do about " + reason,
                namespace.isEmpty()
                        ? OptionalInt.empty()
                        : OptionalInt.of(Integer.parseInt(claim.substring(claim.indexOf('/') + 1))));
    }

    private static String id(String namespace, String claim) {
        return "spiffe://rollcall.test/ns/" + namespace + "/" + claim;
    }
}
