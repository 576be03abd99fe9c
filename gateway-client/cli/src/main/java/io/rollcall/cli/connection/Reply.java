package io.rollcall.cli.connection;

import com.fasterxml.jackson.annotation.JsonValue;
import io.rollcall.cli.output.AdminException;
import io.rollcall.cli.output.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * An object of the administration API. Commands read its record, but {@code --json} prints the JSON that the gateway has
 * sent, which may have further fields. Not thread-safe.
 */
public final class Reply<T> {
    private final Object source;
    private final Class<T> type;
    private @Nullable T value;

    /** @param source a JSON tree, or a record that a command has built from the node port's replies */
    public Reply(Object source, Class<T> type) {
        this.source = source;
        this.type = type;
    }

    public T value() {
        if (value == null) {
            try {
                value = type.isInstance(source) ? type.cast(source) : Json.bind(source, type);
            } catch (JacksonException e) {
                throw AdminException.wrongServer("the response is not a valid " + type.getSimpleName()
                        + " of the administration API: " + e.getOriginalMessage());
            }
        }
        return value;
    }

    /** Returns the same object as another record, which has some of its fields. */
    public <O> Reply<O> as(Class<O> otherType) {
        return new Reply<>(source, otherType);
    }

    @JsonValue
    Object json() {
        return source;
    }

    /** Returns the items of a list in the response. Throws if the response has no such field. */
    public <I> List<Reply<I>> items(String field, Class<I> itemType) {
        JsonNode list = ((JsonNode) source).path(field);
        if (list.isMissingNode()) {
            throw AdminException.wrongServer("the response of the administration API lacks the field " + field);
        }
        return list.valueStream().map(item -> new Reply<>(item, itemType)).toList();
    }
}
