package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.Map;

/** Creates teams, their users and their tokens through the console's own routes. */
final class TeamSetup {
    final Browser admin;
    final String adminToken;
    private final GatewayFixture fixture;

    TeamSetup(GatewayFixture fixture) throws IOException {
        this.fixture = fixture;
        admin = fixture.signedIn();
        adminToken = fixture.createToken("setup", "administrator");
    }

    /** Sends an API request as the central administrator. The JSON may use single quotes. */
    HttpResponse<String> send(String method, String path, String json) {
        return admin.sendJson(
                method, "/api/v1" + path, json.replace('\'', '"'), "Authorization", "Bearer " + adminToken);
    }

    /** Like {@link #send}, but requires success. */
    String call(String method, String path, String json) {
        HttpResponse<String> response = send(method, path, json);
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
        return response.body();
    }

    void createTeam(String name) {
        call("POST", "/teams", "{'name': '%s', 'max_namespaces': 1000, 'adopt': true}".formatted(name));
    }

    void createNamespace(String name) {
        call("POST", "/namespaces", "{'name': '%s'}".formatted(name));
    }

    void deleteNamespace(String name) {
        call("DELETE", "/namespaces/" + name, "{'confirm': '%s', 'force': true}".formatted(name));
    }

    /** Creates an account with a role in a team, and signs in. */
    Browser member(String user, String role, String team) throws IOException {
        fixture.signedIn(user, "viewer", "unused");
        return changeRole(user, role, team);
    }

    /** Replaces an account's roles, and signs in again. */
    Browser changeRole(String user, String role, String team) {
        call("PUT", "/accounts/" + user + "/access", "{'role': '%s', 'teams': ['%s']}".formatted(role, team));
        Browser browser = fixture.newBrowser();
        assertThat(browser.signInAs(user, "the password of " + user).statusCode())
                .isEqualTo(303);
        return browser;
    }

    String teamToken(String name, String role, String team) {
        return GatewayFixture.secret(
                submit(admin, "/api-tokens/team", "token=%s&role=%s&teams=%s".formatted(name, role, team)));
    }

    static String personalToken(Browser user) {
        return GatewayFixture.secret(submit(user, "/api-tokens/personal", "token=laptop"));
    }

    static HttpResponse<String> submit(Browser user, String path, String form) {
        return user.post(path, fields(form, user.csrf()));
    }

    /** Parses {@code a=1&b=2}, and adds the CSRF token. */
    static Map<String, String> fields(String form, String csrf) {
        Map<String, String> fields = new HashMap<>(
                Splitter.on('&').omitEmptyStrings().withKeyValueSeparator('=').split(form));
        fields.put("csrf", csrf);
        return fields;
    }
}
