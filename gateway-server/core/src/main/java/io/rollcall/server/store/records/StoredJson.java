package io.rollcall.server.store.records;

import com.ethlo.time.ITU;
import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import io.rollcall.server.base.identity.NodeId;
import java.time.DateTimeException;
import java.time.Instant;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.deser.std.FromStringDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

/**
 * The mappers of the stored formats. Their settings are part of those formats. All start from the defaults of Jackson 2,
 * with which released versions wrote: fields keep their order, enums are names, and an unknown field is an error.
 */
public final class StoredJson {
    /** For the audit log and a backup's manifest. It escapes all but ASCII, so that no text can control a terminal. */
    public static final JsonMapper ASCII = JsonMapper.builderWithJackson2Defaults()
            .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
            .build();

    /** For the registry's rows. It omits null components, and accepts missing ones. */
    public static final JsonMapper ROWS = ofComponents()
            .changeDefaultVisibility(
                    it -> it.withSetterVisibility(Visibility.NONE).withCreatorVisibility(Visibility.ANY))
            .changeDefaultPropertyInclusion(it -> it.withValueInclusion(JsonInclude.Include.NON_NULL))
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .addMixIn(NodeId.class, NodeIdMixin.class)
            .addModule(new SimpleModule()
                    .addSerializer(Instant.class, ToStringSerializer.instance)
                    .addDeserializer(Instant.class, new InstantDeserializer()))
            .build();

    /** Like {@link #ROWS}, but refuses a missing component that is not nullable. */
    public static final JsonMapper STRICT_ROWS =
            ROWS.rebuild().annotationIntrospector(new RequiredComponents()).build();

    /**
     * For {@link StoredRecords}. It refuses unknown and missing fields, because ignoring such a field could undo a
     * revocation. Null values are written explicitly, so a field is missing only if it is an {@link AddedField}.
     */
    static final JsonMapper RECORDS = ofComponents()
            .disable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
            .annotationIntrospector(new RequiredComponents.WithExplicitNulls())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .build();

    private StoredJson() {}

    /** Starts a mapper that writes only a Java record's components. */
    private static JsonMapper.Builder ofComponents() {
        return JsonMapper.builderWithJackson2Defaults()
                .changeDefaultVisibility(it -> it.withGetterVisibility(Visibility.NONE)
                        .withIsGetterVisibility(Visibility.NONE)
                        .withFieldVisibility(Visibility.ANY));
    }

    /** A Jackson mixin that writes a {@link NodeId} as a number. */
    private abstract static class NodeIdMixin {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        NodeIdMixin(int unused) {}

        @JsonValue
        abstract int value();
    }

    /**
     * Parses RFC 3339 timestamps with nanosecond precision. This class uses the ITU (Internet Time Utility) library
     * because the JDK's parser is slow: that parser accounted for 25% of the time needed to load a store.
     */
    private static final class InstantDeserializer extends FromStringDeserializer<Instant> {

        InstantDeserializer() {
            super(Instant.class);
        }

        @Override
        protected Instant _deserialize(String text, DeserializationContext context) {
            try {
                return ITU.parseDateTime(text).toInstant();
            } catch (DateTimeException e) {
                return (Instant) context.handleWeirdStringValue(Instant.class, text, "%s", e.getMessage());
            }
        }
    }
}
