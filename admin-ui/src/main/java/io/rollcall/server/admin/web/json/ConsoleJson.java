package io.rollcall.server.admin.web.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.javalin.json.JavalinJackson;
import io.rollcall.text.Durations;
import java.io.IOException;
import java.time.Duration;

/**
 * The JSON format of the console's HTTP API. Field names use snake_case as in the protobuf messages, instants follow
 * RFC 3339, durations are written as in the configuration file, and null fields are included.
 */
public final class ConsoleJson {

    private ConsoleJson() {}

    public static io.javalin.json.JsonMapper mapper() {
        ObjectMapper jackson = JsonMapper.builder()
                .addModule(new JavaTimeModule())
                .addModule(new SimpleModule().addSerializer(Duration.class, new DurationSerializer()))
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .build();
        return new JavalinJackson(jackson, false);
    }

    private static final class DurationSerializer extends JsonSerializer<Duration> {
        @Override
        public void serialize(Duration duration, JsonGenerator json, SerializerProvider provider) throws IOException {
            json.writeString(Durations.format(duration));
        }
    }
}
