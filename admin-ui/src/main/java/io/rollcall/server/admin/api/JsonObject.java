package io.rollcall.server.admin.api;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A JSON object in a response, whose fields keep their order. {@code openapi.yaml} describes the fields. */
final class JsonObject {
    @JsonValue
    private final Map<String, @Nullable Object> fields = new LinkedHashMap<>();

    JsonObject put(String name, @Nullable Object value) {
        fields.put(name, value);
        return this;
    }

    /** Sets a field, which is null if the value is empty. */
    JsonObject put(String name, Optional<?> value) {
        fields.put(name, value.orElse(null));
        return this;
    }
}
