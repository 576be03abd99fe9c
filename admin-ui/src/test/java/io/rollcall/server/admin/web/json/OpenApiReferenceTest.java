package io.rollcall.server.admin.web.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.common.base.Splitter;
import com.google.common.primitives.Primitives;
import io.rollcall.admin.ApiError;
import io.rollcall.admin.Field;
import io.rollcall.admin.Request;
import io.rollcall.admin.Schema;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.GeneratedDocs;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;
import tools.jackson.dataformat.yaml.YAMLWriteFeature;

/** Generates the schemas in {@code openapi.yaml} from the API's records, and their descriptions from the Javadoc. */
@Tag("lint")
class OpenApiReferenceTest {
    private static final String DOCUMENT = "admin-ui/src/main/resources/io/rollcall/server/admin/web/json/openapi.yaml";
    private static final String SOURCES = "gateway-client/admin-api/src/main/java/io/rollcall/admin";
    private static final Pattern REFERENCE =
            Pattern.compile("#/components/(schemas|responses|requestBodies)/(?!Done)(\\w+)");
    private static final Pattern JAVADOC =
            Pattern.compile("(?s)/\\*\\*((?:(?!\\*/).)*+)\\*/\\s*(?:public )?record (\\w+)");

    private final Map<String, Class<?>> records = new HashMap<>(Map.of("Error", ApiError.class));

    /** The descriptions by {@code Record} or {@code Record.component}. */
    private final Map<String, String> descriptions = new HashMap<>();

    private final Map<String, JsonNode> schemas = new TreeMap<>();

    @Test
    void theDocument_hasTheSchemasOfTheRecords() throws Exception {
        try (Stream<Path> sources = Files.list(Checkout.path(SOURCES))) {
            for (Path source :
                    sources.filter(file -> !file.endsWith("package-info.java")).toList()) {
                read(source);
            }
        }
        String document = Files.readString(Checkout.path(DOCUMENT));
        Map<String, String> responses = new TreeMap<>();
        Map<String, String> requests = new TreeMap<>();
        for (MatchResult reference : REFERENCE
                .matcher(document.substring(0, document.indexOf("\ncomponents:")))
                .results()
                .toList()) {
            String name = reference.group(2);
            define(name, records.get(name));
            String content = "content: {application/json: {schema: {$ref: \"#/components/schemas/" + name + "\"}}}}\n";
            if (reference.group(1).equals("requestBodies")) {
                requests.put(name, name + ": {required: true, " + content);
            } else if (reference.group(1).equals("responses") && !name.equals("Error")) {
                responses.put(name, name + ": {description: Success, " + content);
            }
        }
        check("responses", String.join("", responses.values()));
        check("request bodies", String.join("", requests.values()));

        String yaml = YAMLMapper.builder()
                .disable(YAMLWriteFeature.WRITE_DOC_START_MARKER, YAMLWriteFeature.SPLIT_LINES)
                .enable(YAMLWriteFeature.MINIMIZE_QUOTES)
                .build()
                .writeValueAsString(schemas);
        check("records", yaml);
    }

    private static void check(String section, String yaml) throws IOException {
        GeneratedDocs.check(DOCUMENT, section, yaml.indent(4) + "    # "); // The end marker is in a YAML comment.
    }

    private void read(Path source) throws IOException, ClassNotFoundException {
        Class<?> holder = Class.forName(
                "io.rollcall.admin." + source.getFileName().toString().replace(".java", ""));
        Stream.of(holder.getClasses()).forEach(record -> records.put(record.getSimpleName(), record));
        JAVADOC.matcher(Files.readString(source)).results().forEach(javadoc -> {
            String text =
                    javadoc.group(1).replaceAll("\\s*(\\n\\s*\\*?)+\\s*", " ").replaceAll("\\{@code (.*?)}", "`$1`");
            List<String> parts = Splitter.on("@param ").trimResults().splitToList(text);
            descriptions.put(javadoc.group(2), parts.getFirst());
            parts.stream()
                    .skip(1)
                    .map(Splitter.on(' ').limit(2)::splitToList)
                    .forEach(param -> descriptions.put(javadoc.group(2) + "." + param.get(0), param.get(1)));
        });
    }

    private void define(String name, Class<?> record) {
        boolean isRequest = Request.class.isAssignableFrom(record);
        ObjectNode schema = describe(object().put("type", "object"), record.getSimpleName());
        if (isRequest) {
            schema.put("additionalProperties", false);
        }
        Field.of(record).stream()
                .filter(Field::isRequired)
                .forEach(field -> schema.withArray("required").add(field.name()));
        for (Field field : Field.of(record)) {
            RecordComponent component = field.component();
            ObjectNode value = schemaOf(component.getGenericType(), field.schema());
            boolean isOmittedIfNull = isRequest || component.getAccessor().isAnnotationPresent(JsonInclude.class);
            schema.withObjectProperty("properties")
                    .set(
                            field.name(),
                            describe(
                                    Field.isNullable(component) && !isOmittedIfNull ? orNull(value) : value,
                                    component.getDeclaringRecord().getSimpleName() + "." + component.getName()));
        }
        schemas.put(name, schema);
    }

    private ObjectNode schemaOf(Type type, Optional<Schema> details) {
        if (type instanceof ParameterizedType generic && generic.getRawType() == List.class) {
            ObjectNode list = withBounds(object().put("type", "array"), details, "minItems", "maxItems");
            return list.set("items", schemaOf(generic.getActualTypeArguments()[0], Optional.empty()));
        } else if (type instanceof ParameterizedType map) {
            return object().put("type", "object")
                    .set("additionalProperties", schemaOf(map.getActualTypeArguments()[1], details));
        }
        Class<?> simple = Primitives.wrap((Class<?>) type);
        if (details.filter(schema -> !schema.ref().isEmpty()).isPresent()) {
            return reference(details.get().ref());
        } else if (simple.isRecord()) {
            define(simple.getSimpleName(), simple);
            return reference(simple.getSimpleName());
        } else if (simple == Boolean.class) {
            return object().put("type", "boolean");
        } else if (simple == Instant.class) {
            return object().put("type", "string").put("format", "date-time");
        } else if (simple == Integer.class || simple == Long.class) {
            ObjectNode number = withBounds(object().put("type", "integer"), details, "minimum", "maximum");
            return simple == Long.class ? number.put("format", "int64") : number;
        }
        ObjectNode text = withBounds(object().put("type", "string"), details, "minLength", "maxLength");
        details.stream()
                .flatMap(schema -> Stream.of(schema.values()))
                .forEach(value -> text.withArray("enum").add(value));
        details.map(Schema::pattern)
                .filter(pattern -> !pattern.isEmpty())
                .ifPresent(pattern -> text.put("pattern", pattern));
        return text;
    }

    private static ObjectNode withBounds(ObjectNode schema, Optional<Schema> details, String min, String max) {
        details.map(Schema::min).filter(bound -> bound != Long.MIN_VALUE).ifPresent(bound -> schema.put(min, bound));
        details.map(Schema::max).filter(bound -> bound != Long.MAX_VALUE).ifPresent(bound -> schema.put(max, bound));
        return schema;
    }

    private static ObjectNode orNull(ObjectNode schema) {
        if (schema.has("$ref")) {
            return object().set("oneOf", schema.arrayNode().add(schema).add(object().put("type", "null")));
        }
        return schema.set("type", schema.arrayNode().add(schema.get("type")).add("null"));
    }

    private ObjectNode describe(ObjectNode schema, String key) {
        return descriptions.getOrDefault(key, "").isEmpty() ? schema : schema.put("description", descriptions.get(key));
    }

    private static ObjectNode reference(String name) {
        return object().put("$ref", "#/components/schemas/" + name);
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
