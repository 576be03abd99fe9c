package io.rollcall.server.base.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.event.KeyValuePair;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class JsonLogEncoderTest {
    private static final Logger LOGGER = (Logger) LoggerFactory.getLogger("io.rollcall.Example");

    private record Secret(String value) {
        @Override
        public String toString() {
            return "(hidden)";
        }
    }

    private static String encode(LoggingEvent event) {
        return new String(JsonLogEncoder.create(LOGGER.getLoggerContext()).encode(event), StandardCharsets.UTF_8);
    }

    @Test
    void anEntry_isOneLine_withItsFieldsAsStrings_andWithoutEmptyFields() {
        LoggingEvent event = new LoggingEvent("", LOGGER, Level.INFO, "hello {}", null, new Object[] {"wörld"});
        event.setInstant(Instant.parse("2030-01-02T03:04:05Z"));
        event.addKeyValuePair(new KeyValuePair("node", 7));
        event.addKeyValuePair(new KeyValuePair("token", new Secret("password")));
        event.addKeyValuePair(new KeyValuePair("namespace", null));
        event.addKeyValuePair(new KeyValuePair("reason", ""));

        assertThat(encode(event)).isEqualTo("""
                        {"time":"2030-01-02T03:04:05.000Z","level":"INFO","logger":"io.rollcall.Example",\
                        "message":"hello wörld","node":"7","token":"(hidden)"}
                        """);
    }

    @Test
    void untrustedText_isHarmless_evenAfterTheJsonIsDecoded() throws IOException {
        String hostile = LogLayoutTest.HOSTILE;
        LoggingEvent event =
                new LoggingEvent("", LOGGER, Level.WARN, "user {}", new IOException(hostile), new Object[] {hostile});
        event.addKeyValuePair(new KeyValuePair("namespace", hostile));

        String line = encode(event);

        assertThat(line).hasLineCount(1);
        JsonNode entry = new ObjectMapper().readTree(line);
        assertThat(entry.get("message").asString()).isEqualTo("user a??????b | forged | forged");
        assertThat(entry.get("namespace").asString()).isEqualTo("a??????b | forged | forged");
        LogLayoutTest.assertIsOneEntry(entry.get("stack_trace").asString());
    }
}
