package io.rollcall.server.admin.api;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.javalin.json.JavalinJackson;

/**
 * The JSON format of the console's HTTP API. Field names use snake_case as in the protobuf messages, timestamps use ISO
 * 8601, and null fields are included.
 */
public final class ConsoleJson {

    private ConsoleJson() {}

    public static io.javalin.json.JsonMapper mapper() {
        ObjectMapper jackson = JsonMapper.builder()
                .addModule(new JavaTimeModule())
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .build();
        return new JavalinJackson(jackson, false);
    }
}
