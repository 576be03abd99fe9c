package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/** Calls the administration API. Checks each response, and each accepted request, against the OpenAPI document. */
public final class ApiClient {

    private static final JsonMapper JSON =
            JsonMapper.builder().enable(JsonReadFeature.ALLOW_SINGLE_QUOTES).build();

    private final HttpClient http;
    private final String consoleUrl;
    private final String token;

    /** The routes that have accepted a request. */
    final Set<String> succeeded = new ConcurrentSkipListSet<>();

    /** @param body a missing node unless the response is JSON */
    public record Response(int status, JsonNode body) {
        public String message() {
            return body.path("message").asString();
        }
    }

    public ApiClient(HttpClient http, String consoleUrl, String token) {
        this.http = http;
        this.consoleUrl = consoleUrl;
        this.token = token;
    }

    /** Creates an API token that has a role in the given namespaces, and returns a client that uses it. */
    public ApiClient withNewToken(String name, String role, String... namespaces) throws Exception {
        JsonNode created = ok(
                "POST /api-tokens",
                "{'name': '%s', 'role': '%s', 'namespaces': ['%s']}"
                        .formatted(name, role, String.join("', '", namespaces)));
        return new ApiClient(http, consoleUrl, created.get("secret").asString());
    }

    public String token() {
        return token;
    }

    public JsonNode ok(String request) throws Exception {
        return ok(request, "");
    }

    /** Fails unless the request succeeds, and returns the response's body. */
    public JsonNode ok(String request, String body) throws Exception {
        Response response = send(request, body);
        assertThat(response.status()).as("%s: %s", request, response.body()).isLessThan(300);
        return response.body();
    }

    /**
     * @param request a method and a path below {@code /api/v1}, such as {@code GET /namespaces}
     * @param body JSON, in which strings may have single quotes, or an empty string
     */
    public Response send(String request, String body) throws Exception {
        String[] methodAndPath = request.split(" ");
        String route = OpenApi.route(methodAndPath[0], methodAndPath[1]);
        JsonNode sent = JSON.readTree(body);
        HttpResponse<InputStream> response = http.send(
                HttpRequest.newBuilder(URI.create(consoleUrl + "/api/v1" + methodAndPath[1]))
                        .headers("Authorization", "Bearer " + token, "Content-Type", "application/json")
                        .method(methodAndPath[0], BodyPublishers.ofString(sent.toString()))
                        .build(),
                BodyHandlers.ofInputStream());
        JsonNode received = checkedBody(route, response);
        if (response.statusCode() < 300) {
            succeeded.add(route);
            if (!body.isEmpty()) {
                OpenApi.check("the request " + route, sent, OpenApi.requestSchema(route));
            }
        }
        return new Response(response.statusCode(), received);
    }

    private static JsonNode checkedBody(String route, HttpResponse<InputStream> response) throws IOException {
        try (InputStream body = response.body()) {
            assertThat(response.headers().firstValue("Cache-Control")).as(route).contains("no-store");
            JsonNode content = OpenApi.responseContent(route, response.statusCode());
            if (content.isMissingNode()) {
                assertThat(body).as(route).isEmpty();
                return MissingNode.getInstance();
            }
            String type =
                    response.headers().firstValue("Content-Type").orElseThrow().replaceFirst(";.*", "");
            assertThat(content.propertyNames()).as(route).contains(type);
            if (!type.equals("application/json")) {
                return MissingNode.getInstance();
            }
            JsonNode json = JSON.readTree(body);
            OpenApi.check("the response to " + route, json, content.get(type).get("schema"));
            return json;
        }
    }
}
