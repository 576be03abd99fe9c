package io.rollcall.server.admin.web.json;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A JSON object in a response, whose fields keep their order. {@code openapi.yaml} describes the fields. */
public final class JsonObject {
    @JsonValue
    private final Map<String, @Nullable Object> fields = new LinkedHashMap<>();

    public JsonObject put(String name, @Nullable Object value) {
        fields.put(name, value);
        return this;
    }

    /** Sets a field, which is null if the value is empty. */
    public JsonObject put(String name, Optional<?> value) {
        fields.put(name, value.orElse(null));
        return this;
    }
}
