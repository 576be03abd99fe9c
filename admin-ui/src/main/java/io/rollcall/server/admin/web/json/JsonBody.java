package io.rollcall.server.admin.web.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.base.Utf8;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import io.javalin.http.UnsupportedMediaTypeResponse;
import io.rollcall.server.admin.web.MalformedRequests;
import io.rollcall.server.admin.web.Reasons;
import io.rollcall.text.InputText;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A JSON object in a request's body. Parsing is strict, so that a misspelled field cannot silently select a default:
 * unknown fields, duplicate fields and wrong types cause a 400 response that names the field. A field that is null
 * counts as absent, and an empty body as an empty object.
 */
public final class JsonBody {

    public static final String REASON = "reason";

    /** A tree needs far more memory than its text, so the size of a large body alone does not bound it. */
    private static final int MAX_TOKENS = 10_000;

    private static final int MAX_DEPTH = 16;

    private static final JsonMapper JSON = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxTokenCount(MAX_TOKENS)
                            .maxNestingDepth(MAX_DEPTH)
                            .build())
                    .build())
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private final JsonNode object;
    private final String prefix;

    private JsonBody(JsonNode object, String prefix, List<String> fields) {
        this.object = object;
        this.prefix = prefix;
        object.fieldNames().forEachRemaining(name -> {
            if (!fields.contains(name)) {
                throw invalid(
                        name,
                        "unknown field (expected: " + (fields.isEmpty() ? "none" : String.join(", ", fields)) + ")");
            }
        });
    }

    /** Parses the request's body, which may have only the given fields. */
    public static JsonBody of(Context ctx, String... fields) {
        return new JsonBody(ctx.bodyAsBytes().length == 0 ? JSON.createObjectNode() : parse(ctx), "", List.of(fields));
    }

    /** Refuses a body that has any field. */
    public static void requireEmpty(Context ctx) {
        JsonBody unused = of(ctx);
    }

    private static JsonNode parse(Context ctx) {
        if (!String.valueOf(ctx.contentType()).matches("(?i)application/json\\s*(;.*)?")) {
            throw new UnsupportedMediaTypeResponse(MalformedRequests.JSON_ONLY);
        }
        if (!Utf8.isWellFormed(ctx.bodyAsBytes())) {
            throw new BadRequestResponse("The body " + InputText.NOT_UTF8 + ".");
        }
        try {
            JsonNode body = JSON.readTree(ctx.bodyAsBytes());
            if (!body.isObject()) {
                throw new BadRequestResponse("The body must be a JSON object.");
            }
            return body;
        } catch (StreamConstraintsException e) {
            throw new BadRequestResponse("The body is too complex (expected: at most " + MAX_TOKENS + " JSON tokens on "
                    + MAX_DEPTH + " levels, and no overlong name or number).");
        } catch (IOException e) {
            JsonLocation at = e instanceof JsonProcessingException syntax ? syntax.getLocation() : null;
            throw new BadRequestResponse("The body is not valid JSON, or has a duplicate field"
                    + (at == null ? "." : " (line " + at.getLineNr() + ", column " + at.getColumnNr() + ")."));
        }
    }

    /** Returns a nested object, which is empty if the field is absent. The caller must check that object's fields. */
    public JsonNode tree(String field) {
        return value(field, JsonNode::isObject, "an object").orElseGet(JSON::createObjectNode);
    }

    public Optional<String> text(String field) {
        return value(field, JsonNode::isTextual, "a string").map(JsonNode::textValue);
    }

    public String requiredText(String field) {
        return text(field).orElseThrow(() -> missing(field));
    }

    /**
     * Parses a string field, or returns empty if the field is absent.
     *
     * @param parser converts the string. If the string is invalid, it must throw {@link IllegalArgumentException} with
     *     a message for the user.
     */
    public <T> Optional<T> parsed(String field, Function<String, T> parser) {
        return text(field).map(text -> validated(field, () -> parser.apply(text)));
    }

    public Optional<Long> number(String field, long min, long max) {
        Predicate<JsonNode> isInRange = value ->
                value.isIntegralNumber() && value.canConvertToLong() && value.asLong() >= min && value.asLong() <= max;
        return value(field, isInRange, "a whole number from " + min + " to " + max)
                .map(JsonNode::asLong);
    }

    /** Returns false if the field is absent. */
    public boolean flag(String field) {
        return value(field, JsonNode::isBoolean, "true or false")
                .map(JsonNode::asBoolean)
                .orElse(false);
    }

    /** Returns an empty list if the field is absent. */
    public List<String> texts(String field) {
        return value(
                        field,
                        list -> list.isArray() && list.valueStream().allMatch(JsonNode::isTextual),
                        "a list of strings")
                .stream()
                .flatMap(JsonNode::valueStream)
                .map(JsonNode::textValue)
                .toList();
    }

    /** Returns a nested object, which may have only the given fields. */
    public Optional<JsonBody> object(String field, String... fields) {
        return value(field, JsonNode::isObject, "an object")
                .map(nested -> new JsonBody(nested, prefix + field + ".", List.of(fields)));
    }

    /**
     * Returns a list of nested objects, each checked as in {@link #object}. Returns an empty list if the field is
     * absent.
     */
    public List<JsonBody> objects(String field, String... fields) {
        Predicate<JsonNode> isValid =
                list -> list.isArray() && list.valueStream().allMatch(JsonNode::isObject);
        return value(field, isValid, "a list of objects").stream()
                .flatMap(JsonNode::valueStream)
                .map(nested -> new JsonBody(nested, prefix + field + ".", List.of(fields)))
                .toList();
    }

    /** Returns the user's reason for an operation. */
    public String reason() {
        String reason = requiredText(REASON).strip();
        Reasons.problem(reason).ifPresent(problem -> {
            throw invalid(REASON, problem);
        });
        return reason;
    }

    /** Returns an empty string if the user gave no reason. */
    public String optionalReason() {
        return text(REASON).isPresent() ? reason() : "";
    }

    /**
     * Returns the result of {@code value}, which converts or validates a field. If it throws
     * {@link IllegalArgumentException}, this method responds with 400 and names the field.
     */
    public <T> T validated(String field, Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException e) {
            throw invalid(field, String.valueOf(e.getMessage()));
        }
    }

    public BadRequestResponse missing(String field) {
        return invalid(field, "this field is required");
    }

    public BadRequestResponse invalid(String field, String problem) {
        return new BadRequestResponse(prefix + field + ": " + problem);
    }

    private Optional<JsonNode> value(String field, Predicate<JsonNode> isValid, String expected) {
        Optional<JsonNode> value = Optional.ofNullable(object.get(field)).filter(found -> !found.isNull());
        if (value.isPresent() && !isValid.test(value.get())) {
            throw invalid(field, "invalid value (expected: " + expected + ")");
        }
        return value;
    }
}
