package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.CaseFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Checks the OpenAPI document against the conventions that its own description states. {@link OpenApiIT} checks
 * that the gateway follows the document.
 */
class ApiConventionsIT {
    private static final String SNAKE_CASE = "[a-z][a-z0-9]*(_[a-z0-9]+)*";
    private static final String DURATION_NAME = "(.*_)?(duration|lifetime|interval|timeout|age|uptime|idle|seconds|ms)";
    private static final String INSTANT_NAME = "(.*_)?(at|since|until|time|start|end|seen)|.*_from";

    /** The fields whose keys and values are those of the configuration file. */
    private static final Set<String> SETTINGS = Set.of("document", "settings", "bootstrap_policy");

    @Test
    void everyFieldAndQueryParameter_followsTheConventionsForNamesAndTimes() {
        OpenApi.OPERATIONS.forEach((route, operation) -> {
            checkFields(OpenApi.requestSchema(route));
            operation.get("responses").findValues("schema").forEach(ApiConventionsIT::checkFields);
            operation
                    .path("parameters")
                    .valueStream()
                    .map(OpenApi::resolve)
                    .forEach(parameter -> checkField(parameter.get("name").asString(), parameter.get("schema")));
        });
    }

    @Test
    void everyList_isAnObjectWithAnArrayThatIsNamedAfterItsItems() {
        OpenApi.OPERATIONS.forEach((route, operation) -> {
            if (operation.get("operationId").asString().startsWith("list") && !route.endsWith("/targets")) {
                JsonNode list = OpenApi.responseContent(route, 200).at("/application~1json/schema");
                assertThat(schemaName(list)).as("the schema of %s", route).endsWith("List");
                String items = CaseFormat.UPPER_CAMEL.to(
                        CaseFormat.LOWER_UNDERSCORE, schemaName(list).replaceFirst("List$", "s"));
                assertThat(OpenApi.resolve(list)
                                .at("/properties/" + items + "/type")
                                .asString())
                        .as("the type of %s in %s", items, route)
                        .isEqualTo("array");
            }
        });
    }

    @Test
    void everyError_hasTheSameSchema() {
        OpenApi.OPERATIONS.forEach((route, operation) -> {
            assertThat(operation.get("responses").propertyNames())
                    .as(route)
                    .allMatch(status -> status.matches("2..|default"));
            assertThat(operation.at("/responses/default/$ref").asString())
                    .as(route)
                    .endsWith("/responses/Error");
        });
    }

    @Test
    void noField_hasADefaultThatAGeneratedClientWouldSend() {
        assertThat(OpenApi.DOCUMENT.at("/components/schemas").findParents("default"))
                .isEmpty();
    }

    private static void checkFields(JsonNode schema) {
        parts(schema).forEach(part -> part.path("properties").forEachEntry(ApiConventionsIT::checkField));
    }

    private static void checkField(String name, JsonNode schema) {
        assertThat(name).matches(SNAKE_CASE);
        if (SETTINGS.contains(name)) {
            return;
        }
        List<JsonNode> parts = parts(schema).toList();
        if (name.matches(DURATION_NAME)) {
            assertThat(parts).as(name).map(ApiConventionsIT::schemaName).contains("Duration");
        } else if (name.matches(INSTANT_NAME)) {
            assertThat(schema.path("format").asString()).as(name).isEqualTo("date-time");
        }
        parts.forEach(part -> assertThat(part.path("enum"))
                .as(name)
                .allMatch(value -> value.asString().matches(SNAKE_CASE + "|")));
        checkFields(schema);
    }

    /** Returns a schema, and those that it refers to, combines, or uses for the items of an array or a map. */
    private static Stream<JsonNode> parts(JsonNode schema) {
        Stream<JsonNode> nested = schema.propertyStream().flatMap(entry -> switch (entry.getKey()) {
            case "$ref" -> Stream.of(OpenApi.resolve(schema));
            case "allOf", "anyOf", "oneOf" -> entry.getValue().valueStream();
            case "items", "additionalProperties" -> Stream.of(entry.getValue());
            default -> Stream.empty();
        });
        return Stream.concat(Stream.of(schema), nested.flatMap(ApiConventionsIT::parts));
    }

    private static String schemaName(JsonNode reference) {
        return reference.path("$ref").asString().replaceFirst(".*/", "");
    }
}
