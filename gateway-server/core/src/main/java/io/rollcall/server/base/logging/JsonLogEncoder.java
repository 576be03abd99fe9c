package io.rollcall.server.base.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Context;
import ch.qos.logback.core.encoder.Encoder;
import io.rollcall.text.Printable;
import java.util.List;
import java.util.Objects;
import net.logstash.logback.composite.AbstractFieldJsonProvider;
import net.logstash.logback.composite.AbstractJsonProvider;
import net.logstash.logback.composite.JsonProviders;
import net.logstash.logback.composite.loggingevent.LogLevelJsonProvider;
import net.logstash.logback.composite.loggingevent.LoggerNameJsonProvider;
import net.logstash.logback.composite.loggingevent.LoggingEventFormattedTimestampJsonProvider;
import net.logstash.logback.composite.loggingevent.MessageJsonProvider;
import net.logstash.logback.composite.loggingevent.StackTraceJsonProvider;
import net.logstash.logback.encoder.LoggingEventCompositeJsonEncoder;
import net.logstash.logback.mask.MaskingJsonGeneratorDecorator;
import org.slf4j.event.KeyValuePair;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.TokenStreamContext;

/**
 * Creates the encoder for {@code log-format: json}. Logged values may quote untrusted text, so the encoder sanitizes
 * them as {@link LogLayout} does. JSON's own escaping is not enough: a tool such as {@code jq -r} restores line breaks
 * and control characters when it prints a value to a terminal.
 */
final class JsonLogEncoder {
    private static final String STACK_TRACE = "stack_trace";

    private JsonLogEncoder() {}

    /** Returns a started encoder. */
    static Encoder<ILoggingEvent> create(Context context) {
        var encoder = new LoggingEventCompositeJsonEncoder();
        encoder.setContext(context);
        encoder.setFindAndRegisterJacksonModules(false);
        var time = new LoggingEventFormattedTimestampJsonProvider();
        time.setPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX");
        time.setTimeZone("UTC");
        JsonProviders<ILoggingEvent> fields = encoder.getProviders();
        fields.addProvider(named("time", time));
        fields.addProvider(named("level", new LogLevelJsonProvider()));
        fields.addProvider(named("logger", new LoggerNameJsonProvider()));
        fields.addProvider(named("message", new MessageJsonProvider()));
        fields.addProvider(new KeyValuesAsStrings());
        fields.addProvider(named(STACK_TRACE, new StackTraceJsonProvider()));
        var sanitizer = new MaskingJsonGeneratorDecorator();
        sanitizer.addValueMasker(JsonLogEncoder::sanitize);
        sanitizer.start();
        encoder.addDecorator(sanitizer);
        encoder.start();
        return encoder;
    }

    private static <P extends AbstractFieldJsonProvider<ILoggingEvent>> P named(String name, P provider) {
        provider.setFieldName(name);
        return provider;
    }

    private static Object sanitize(TokenStreamContext position, Object value) {
        String text = String.valueOf(value);
        return STACK_TRACE.equals(position.currentName())
                ? LogLayout.sanitize(text)
                : Printable.line(text.replaceAll("[\\r\\n]+", " | "));
    }

    /**
     * Writes each of SLF4J's key-value pairs as a JSON field, using the value's {@code toString}. Omits null and empty
     * values. The JSON library's built-in provider would instead serialize all properties of a value, and could reveal
     * a secret that {@code toString} hides.
     */
    private static final class KeyValuesAsStrings extends AbstractJsonProvider<ILoggingEvent> {
        @Override
        public void writeTo(JsonGenerator json, ILoggingEvent event) {
            for (KeyValuePair pair : Objects.requireNonNullElse(event.getKeyValuePairs(), List.<KeyValuePair>of())) {
                String value = Objects.toString(pair.value, "");
                if (!value.isEmpty()) {
                    json.writeStringProperty(pair.key, value);
                }
            }
        }
    }
}
