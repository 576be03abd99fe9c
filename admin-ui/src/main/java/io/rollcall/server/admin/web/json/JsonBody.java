package io.rollcall.server.admin.web.json;

import com.google.common.base.Utf8;
import com.google.common.primitives.Primitives;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import io.javalin.http.UnsupportedMediaTypeResponse;
import io.rollcall.admin.ApiJson;
import io.rollcall.admin.Field;
import io.rollcall.admin.Request;
import io.rollcall.admin.Schema;
import io.rollcall.server.admin.web.MalformedRequests;
import io.rollcall.server.admin.web.Reasons;
import io.rollcall.text.InputText;
import java.lang.reflect.ParameterizedType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Parses the bodies of requests. Parsing is strict, so that a misspelled field cannot silently select a default: unknown
 * fields, duplicate fields and wrong types cause a 400 response that names the field. A field that is null counts as
 * absent, and an empty body as an empty object.
 */
public final class JsonBody {

    /** A tree needs far more memory than its text, so the size of a large body alone does not bound it. */
    private static final int MAX_TOKENS = 10_000;

    private static final int MAX_DEPTH = 16;

    private static final JsonMapper JSON = ApiJson.builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxTokenCount(MAX_TOKENS)
                            .maxNestingDepth(MAX_DEPTH)
                            .build())
                    .build())
            .build();

    private JsonBody() {}

    public static <T extends Request> T of(Context ctx, Class<T> type) {
        JsonNode body = ctx.bodyAsBytes().length == 0 ? JSON.createObjectNode() : parse(ctx);
        check(body, type, "");
        return JSON.convertValue(body, type);
    }

    /** Refuses a body that has any field. */
    public static void requireEmpty(Context ctx) {
        Request _ = of(ctx, Request.Empty.class);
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
        } catch (StreamConstraintsException _) {
            throw new BadRequestResponse("The body is too complex (expected: at most " + MAX_TOKENS + " JSON tokens on "
                    + MAX_DEPTH + " levels, and no overlong name or number).");
        } catch (JacksonException e) {
            TokenStreamLocation at = e.getLocation();
            throw new BadRequestResponse("The body is not valid JSON, or has a duplicate field"
                    + (at == null ? "." : " (line " + at.getLineNr() + ", column " + at.getColumnNr() + ")."));
        }
    }

    /** Checks what Jackson would accept, such as a number in place of a string, or would refuse in its own words. */
    private static void check(JsonNode object, Class<?> type, String prefix) {
        List<Field> fields = Field.of(type);
        List<String> names = fields.stream().map(Field::name).toList();
        object.propertyNames().forEach(name -> {
            if (!names.contains(name)) {
                String expected = names.isEmpty() ? "none" : String.join(", ", names);
                throw invalid(prefix + name, "unknown field (expected: " + expected + ")");
            }
        });
        for (Field field : fields) {
            if (object.hasNonNull(field.name())) {
                checkValue(object.get(field.name()), field, prefix + field.name());
            } else if (field.isRequired() && field.component().getType() == List.class) {
                ((ObjectNode) object)
                        .putArray(field.name()); // The route's refusal of an empty list says what it needs.
            } else if (field.isRequired()) {
                throw invalid(prefix + field.name(), "this field is required");
            }
        }
    }

    private static void checkValue(JsonNode value, Field field, String name) {
        Class<?> type = Primitives.wrap(field.component().getType());
        if (type == String.class) {
            require(value.isString(), name, "a string");
        } else if (type == Boolean.class) {
            require(value.isBoolean(), name, "true or false");
        } else if (Number.class.isAssignableFrom(type)) {
            Schema bounds = field.schema().orElseThrow();
            require(
                    value.isIntegralNumber()
                            && value.canConvertToLong()
                            && value.asLong() >= bounds.min()
                            && value.asLong() <= bounds.max(),
                    name,
                    "a whole number from " + bounds.min() + " to " + bounds.max());
        } else if (type == Map.class) {
            require(value.isObject() && value.valueStream().allMatch(JsonNode::isString), name, "an object of strings");
        } else if (type != List.class) {
            require(value.isObject(), name, "an object");
        } else if (itemType(field) == String.class) {
            require(value.isArray() && value.valueStream().allMatch(JsonNode::isString), name, "a list of strings");
        } else {
            require(value.isArray() && value.valueStream().allMatch(JsonNode::isObject), name, "a list of objects");
            value.forEach(item -> check(item, itemType(field), name + "."));
        }
    }

    private static Class<?> itemType(Field list) {
        return (Class<?>) ((ParameterizedType) list.component().getGenericType()).getActualTypeArguments()[0];
    }

    private static void require(boolean isValid, String field, String expected) {
        if (!isValid) {
            throw invalid(field, "invalid value (expected: " + expected + ")");
        }
    }

    /** Checks the user's reason for an operation. Returns an empty string if the user gave none. */
    public static String reason(@Nullable String text) {
        if (text == null) {
            return "";
        }
        Reasons.problem(text.strip()).ifPresent(problem -> {
            throw invalid("reason", problem);
        });
        return text.strip();
    }

    /** Like {@link #validated}, for a string that may be absent. */
    public static <T> Optional<T> parsed(String field, @Nullable String text, Function<String, T> parser) {
        return Optional.ofNullable(text).map(present -> validated(field, () -> parser.apply(present)));
    }

    /**
     * Returns the result of {@code value}, which converts or validates a field. If it throws
     * {@link IllegalArgumentException}, this method responds with 400 and names the field.
     */
    public static <T> T validated(String field, Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException e) {
            throw invalid(field, String.valueOf(e.getMessage()));
        }
    }

    public static BadRequestResponse invalid(String field, String problem) {
        return new BadRequestResponse(field + ": " + problem);
    }
}
