package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.rollcall.server.admin.web.json.OpenApiDocument;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** The API's OpenAPI document, with a check of JSON values against the parts of JSON Schema that the document uses. */
final class OpenApi {

    private static final Set<String> METHODS = Set.of("get", "post", "put", "patch", "delete");
    static final JsonNode DOCUMENT = read();

    /** The operations by route, such as {@code GET /namespaces/{name}}. */
    static final Map<String, JsonNode> OPERATIONS = operations();

    private OpenApi() {}

    private static JsonNode read() {
        try (InputStream in = OpenApiDocument.class.getResourceAsStream("openapi.yaml")) {
            return new YAMLMapper().readTree(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, JsonNode> operations() {
        Map<String, JsonNode> operations = new TreeMap<>();
        DOCUMENT.get("paths")
                .forEachEntry((path, item) -> item.forEachEntry((method, operation) -> {
                    if (METHODS.contains(method)) {
                        operations.put(method.toUpperCase(Locale.ROOT) + " " + path, operation);
                    }
                }));
        return operations;
    }

    /** Returns the routes that need a gateway with a master key. */
    static List<String> enrollmentRoutes() {
        return OPERATIONS.keySet().stream()
                .filter(route -> OPERATIONS.get(route).at("/tags/0").asString().equals("enrollment"))
                .toList();
    }

    /** Returns the route that serves a request. */
    static String route(String method, String path) {
        return OPERATIONS.keySet().stream()
                .filter(route -> (method + " " + path).matches(route.replaceAll("\\{\\w+}", "[^/?]+") + "(\\?.*)?"))
                .findFirst()
                .orElseThrow(() -> new AssertionError("the document lacks " + method + " " + path));
    }

    /** Returns a missing node if the route has no request body. */
    static JsonNode requestSchema(String route) {
        return resolve(resolve(OPERATIONS.get(route).path("requestBody")).at("/content/application~1json/schema"));
    }

    /** Returns the schemas of a response by media type. */
    static JsonNode responseContent(String route, int status) {
        JsonNode response =
                OPERATIONS.get(route).get("responses").get(status < 400 ? Integer.toString(status) : "default");
        assertThat(response).as("the response %d of %s", status, route).isNotNull();
        return resolve(response).path("content");
    }

    /** Returns an object's fields, including the inherited ones. */
    static Map<String, JsonNode> properties(JsonNode schema) {
        Map<String, JsonNode> properties = new TreeMap<>();
        withBases(schema).forEach(part -> part.path("properties").forEachEntry(properties::put));
        return properties;
    }

    /** Fails unless the value matches the schema. An object must not have a field that the schema omits. */
    static void check(String where, JsonNode value, JsonNode reference) {
        JsonNode schema = resolve(reference);
        if (schema.has("oneOf")) { // The document uses oneOf only for a reference that can be null.
            check(where, value, schema.get("oneOf").get(value.isNull() ? 1 : 0));
            return;
        }
        if (schema.has("anyOf")) {
            assertThat(schema.get("anyOf")).anySatisfy(choice -> check(where, value, choice));
            return;
        }
        JsonNode type = schema.path("type");
        assertThat(type.isArray() ? type.valueStream() : Stream.of(type))
                .as("the type of %s", where)
                .map(JsonNode::asString)
                .contains(typeOf(value));
        if (schema.has("enum")) {
            assertThat(schema.get("enum")).as(where).contains(value);
        }
        if (value.isString() && schema.has("pattern")) {
            assertThat(value.asString()).as(where).matches(schema.get("pattern").asString());
        }
        if (value.isString() && schema.path("format").asString().equals("date-time")) {
            assertThatCode(() -> Instant.parse(value.asString())).as(where).doesNotThrowAnyException();
        }
        if (value.isArray()) {
            value.forEach(item -> check(where + "[]", item, schema.get("items")));
        } else if (schema.path("additionalProperties").isObject()) {
            value.forEach(item -> check(where + ".*", item, schema.get("additionalProperties")));
        } else if (value.isObject() && !schema.path("additionalProperties").asBoolean()) {
            checkFields(where, value, schema);
        }
    }

    private static void checkFields(String where, JsonNode object, JsonNode schema) {
        withBases(schema)
                .flatMap(part -> part.path("required").valueStream())
                .forEach(name -> assertThat(object.has(name.asString()))
                        .as("%s has the field %s", where, name)
                        .isTrue());
        Map<String, JsonNode> properties = properties(schema);
        object.forEachEntry((name, field) -> {
            assertThat(properties.keySet()).as("the fields of %s", where).contains(name);
            check(where + "." + name, field, properties.get(name));
        });
    }

    private static String typeOf(JsonNode value) {
        return value.isIntegralNumber() ? "integer" : value.getNodeType().name().toLowerCase(Locale.ROOT);
    }

    private static Stream<JsonNode> withBases(JsonNode schema) {
        return Stream.concat(
                Stream.of(schema),
                schema.path("allOf").valueStream().map(OpenApi::resolve).flatMap(OpenApi::withBases));
    }

    static JsonNode resolve(JsonNode node) {
        return node.has("$ref")
                ? DOCUMENT.requiredAt(node.get("$ref").asString().substring(1))
                : node;
    }

    /** Fails if a reference leads nowhere, or if a path's placeholders differ from its declared parameters. */
    static void checkReferences() {
        DOCUMENT.findParents("$ref").forEach(OpenApi::resolve);
        DOCUMENT.get("paths")
                .forEachEntry((path, item) -> assertThat(item.path("parameters"))
                        .as(path)
                        .map(parameter -> "{" + resolve(parameter).get("name").asString() + "}")
                        .isEqualTo(Stream.of(path.split("/"))
                                .filter(segment -> segment.startsWith("{"))
                                .toList()));
    }
}
