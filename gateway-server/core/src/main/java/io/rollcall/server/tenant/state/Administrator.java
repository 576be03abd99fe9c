package io.rollcall.server.tenant.state;

import io.rollcall.server.store.records.RecordStore.Change;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The user or API token that requests a change.
 *
 * @param conditions the conditions of each write, which fail if the user's account changes during the request
 * @param tokenCreator the user who created the caller's personal or team token, or null for any other caller
 */
public record Administrator(String name, List<Change> conditions, @Nullable String tokenCreator) {
    public Administrator(String name, List<Change> conditions) {
        this(name, conditions, null);
    }

    public Administrator requiring(Change condition) {
        return new Administrator(name, and(List.of(condition)), tokenCreator);
    }

    /** Returns the conditions, followed by further changes for the same transaction. */
    public List<Change> and(List<Change> others) {
        return Stream.concat(conditions.stream(), others.stream()).toList();
    }
}
