package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.store.records.RecordStore.Kind;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a change through the API is parsed strictly, and has the roles, limits and audit of the pages. */
class ApiChangesTest extends GatewayConsoleTest {

    private static final String EVICT = "/namespaces/alpha/evict-nodes";
    private static final String REASON = "{'nodes': ['1'], 'reason': '100% broken'}";
    private static final String NEW_TOKEN = "{'name': 'more', 'role': 'administrator', 'all_namespaces': true}";

    private Browser client;
    private String admin;

    @BeforeEach
    void createToken() throws IOException {
        fixture.register("alpha", 1, List.of(TestNode.leader(1), TestNode.node(2)));
        admin = fixture.createToken("job", "administrator");
        client = fixture.newBrowser();
    }

    @Test
    void anInvalidBody_isRefused_withTheNameOfTheField() {
        String reset = "/namespaces/alpha/reset";
        for (String[] example : new String[][] {
            {
                reset,
                "{'epoch': 1, 'reason': 'x', 'froce': true}",
                "froce: unknown field (expected: epoch, force, reason)"
            },
            {reset, "{'epoch': 1, 'reason': 'x', 'force': 'true'}", "force: invalid value (expected: true or false)"},
            {reset, "{'epoch': 1.5, 'reason': 'x'}", "epoch: invalid value"},
            {reset, "{'epoch': 0, 'reason': 'x'}", "epoch: invalid value"},
            {reset, "{'epoch': 18446744073709551617, 'reason': 'x'}", "epoch: invalid value"},
            {reset, "{'epoch': null, 'reason': 'x'}", "epoch: this field is required"},
            {EVICT, "", "reason: this field is required"},
            {EVICT, "{'reason': 7}", "reason: invalid value (expected: a string)"},
            {EVICT, "{'reason': 'a\\nb'}", "reason: Remove the control characters"},
            {EVICT, "{'reason': 'a', 'reason': 'b'}", "has a duplicate field (line 1"},
            {EVICT, "{'reason': 'a'} {}", "not valid JSON"},
            {EVICT, "[".repeat(5_000), "on 16 levels"},
            {EVICT, "{'reason': 'a'}", "Select 1 to 100 nodes"},
            {EVICT, "{'reason': 'a', 'nodes': [1]}", "nodes: invalid value"},
            {EVICT, "{'reason': 'a', 'nodes': ['1', 'x']}", "invalid node id"},
            {EVICT, "[]", "must be a JSON object"},
            {"/certificates/block", "{'member': 'x', 'serial': '1', 'reason': 'x'}", "member: "},
            {"/api-tokens", "{'name': 'a', 'role': 'root', 'all_namespaces': true}", "role: unknown role"},
            {"/api-tokens", "{'name': 'a', 'role': 'viewer', 'namespaces': []}", "namespaces: either list"},
            {"/api-tokens", "{'name': 'a', 'role': 'viewer', 'namespaces': [1]}", "namespaces: invalid value"},
            {"/api-tokens", "{'name': 'a', 'role': 'viewer', 'namespaces': ['a'], 'lifetime': '23h'}", "1d to 366d"},
            {"/api-tokens", "{'name': 'a', 'role': 'viewer', 'namespaces': ['a'], 'lifetime': '367d'}", "1d to 366d"},
            {"/api-tokens", "{'name': 'a', 'role': 'viewer', 'namespaces': ['a'], 'lifetime': 86400}", "a string"},
            {"/accounts", "{'user': 'a', 'role': 'viewer', 'namespaces': ['a'], 'all_namespaces': true}", "either list"}
        }) {
            assertRefused(post(admin, example[0], example[1]), 400, example[2]);
        }
        assertRefused(post(admin, EVICT, " ".repeat(20_000) + REASON), 413, "\"message\"");
        assertRefused(
                client.post("/api/v1" + EVICT, Map.of("reason", "x"), "Authorization", "Bearer " + admin),
                415,
                "application/json");
        assertThat(fixture.audit.entries()).noneMatch(entry -> entry.contains("token/job"));
    }

    @Test
    void aChange_needsTheRoleOfItsPage_andIsAuditedAndLimitedLikeIt() throws IOException {
        String viewer = fixture.createToken("look", "viewer");
        String operator = fixture.createToken("ops", "operator", "alpha");

        assertRefused(post(viewer, EVICT, REASON), 403, "requires the operator role in alpha");
        assertRefused(post(operator, "/namespaces", "{'name': 'more'}"), 403, "all namespaces");
        assertRefused(post(operator, "/api-tokens", NEW_TOKEN), 403, "Only administrators of all namespaces");
        assertRefused(
                client.sendJson("DELETE", "/api/v1/accounts/admin", "", "Authorization", "Bearer " + admin),
                409,
                "The last account");
        assertThat(post(operator, EVICT, REASON).statusCode()).isEqualTo(200);
        assertRefused(post(operator, EVICT, REASON), 404, "");
        assertThat(fixture.audit.entries())
                .contains(
                        "action refused: token/look from 127.0.0.1: evict-node: FORBIDDEN",
                        "action: token/ops from 127.0.0.1: evict-node node/1 of alpha: 100% broken");

        String reset = "{'epoch': 1, 'reason': 'x'}";
        for (int i = 0; i < 100; i++) {
            assertRefused(post(operator, "/namespaces/alpha/reset", reset), 409, "still running");
        }
        HttpResponse<String> limited = post(operator, "/namespaces/alpha/reset", reset);
        assertRefused(limited, 429, "100 times");
        assertThat(limited.headers().firstValueAsLong("Retry-After").orElse(0)).isBetween(1L, 600L);
        for (int i = 0; i <= 100; i++) {
            assertRefused(post(admin, "/namespaces/alpha/reset", reset), 409, "still running");
        }
        assertRefused(post(admin, "/api-tokens", NEW_TOKEN.replace("more", "job")), 409, "token named job already");
        assertThat(fixture.console.mayOperate("token/ops", "alpha")).isTrue();
        assertThat(fixture.console.mayOperate("token/ops", "beta")).isFalse();
        assertThat(fixture.console.mayOperate("token/look", "alpha")).isFalse();
        fixture.advanceTime(Duration.ofDays(31));
        assertThat(fixture.console.mayOperate("token/ops", "alpha")).isFalse();
    }

    @Test
    void i2_withoutACurrentApiToken_nothingIsChanged() throws IOException {
        Browser signedIn = fixture.signedIn();
        assertRefused(
                signedIn.post("/api/v1/accounts/admin/password", Map.of("csrf", signedIn.csrf())),
                401,
                "requires an API token");

        fixture.gateway.freshness.isBehind = true;
        assertRefused(post(admin, EVICT, REASON), 503, "lost contact with etcd");
        fixture.gateway.freshness.isBehind = false;
        fixture.audit.setFailing(true);
        assertRefused(post(admin, EVICT, REASON), 503, "the audit log cannot be written");
        fixture.audit.setFailing(false);

        // Another gateway has removed the token, and this gateway receives that change only during the second request.
        store.notifyListeners();
        store.all(Kind.API_TOKEN, (_, _) -> {}).keySet().forEach(key -> store.put(Kind.API_TOKEN, key, null));
        assertRefused(post(admin, "/api-tokens", NEW_TOKEN), 409, "another request changed");
        fixture.audit.records(); // Writes the queued events, which must not trigger the listener.
        fixture.gateway.audit.trail().onEvent(_ -> store.notifyListeners());
        assertRefused(post(admin, EVICT, REASON), 409, "another request changed");

        assertThat(store.content()).doesNotContain("more");
        assertThat(fixture.state("alpha").node(NodeId.of(1))).isPresent();
    }

    private HttpResponse<String> post(String token, String path, String body) {
        return client.sendJson("POST", "/api/v1" + path, body.replace('\'', '"'), "Authorization", "Bearer " + token);
    }

    private static void assertRefused(HttpResponse<String> response, int status, String message) {
        assertThat(response.statusCode() + " " + response.body())
                .startsWith(status + " {\"error\":")
                .contains(message);
    }
}
