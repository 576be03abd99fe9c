package io.rollcall.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.PropertyNamingStrategies;

/**
 * A JSON field of one of this package's records. The gateway checks requests against these fields, and the API's schemas
 * are generated from them.
 *
 * @param isRequired whether every such object has the field, even if only as null
 */
public record Field(RecordComponent component, boolean isRequired) {

    /** Returns a record's fields in their order, including those of its unwrapped components. */
    public static List<Field> of(Class<?> record) {
        List<Field> fields = new ArrayList<>();
        for (RecordComponent component : record.getRecordComponents()) {
            if (component.getAccessor().isAnnotationPresent(JsonUnwrapped.class)) {
                for (Field field : of(component.getType())) {
                    fields.add(new Field(field.component, field.isRequired && !isNullable(component)));
                }
            } else {
                fields.add(new Field(component, !isOptional(component)));
            }
        }
        return fields;
    }

    private static boolean isOptional(RecordComponent component) {
        if (!Request.class.isAssignableFrom(component.getDeclaringRecord())) {
            return component.getAccessor().isAnnotationPresent(JsonInclude.class);
        }
        Schema schema = component.getAnnotation(Schema.class);
        return isNullable(component)
                || component.getType() == boolean.class
                || (component.getType() == List.class && (schema == null || schema.min() < 1));
    }

    /** Returns whether a component is declared as {@code @Nullable}. */
    public static boolean isNullable(RecordComponent component) {
        return component.getAnnotatedType().isAnnotationPresent(Nullable.class);
    }

    public String name() {
        return PropertyNamingStrategies.SNAKE_CASE.nameForField(null, null, component.getName());
    }

    public Optional<Schema> schema() {
        return Optional.ofNullable(component.getAnnotation(Schema.class));
    }
}
