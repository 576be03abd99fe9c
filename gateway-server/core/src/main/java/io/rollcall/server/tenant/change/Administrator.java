package io.rollcall.server.tenant.change;

import io.rollcall.server.store.records.RecordStore.Change;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The user or API token that requests a change.
 *
 * @param conditions the conditions to add to each write, which make it fail if the user's account has changed since the
 *     request was authorized
 * @param tokenCreator the user who created the caller's personal or team token, or null for any other caller
 * @param displayName the readable name of an OIDC user, whose {@code name} is an opaque ID, or null for any other
 *     caller. Users may be able to choose their display name, so always show the ID beside it.
 */
public record Administrator(
        Creator creator,
        List<Change> conditions,
        @Nullable String tokenCreator,
        @Nullable String displayName) {
    public Administrator(String name, List<Change> conditions) {
        this(new Creator(name), conditions, null, null);
    }

    public String name() {
        return creator.name();
    }

    public Administrator withConditions(List<Change> changed) {
        return new Administrator(creator, changed, tokenCreator, displayName);
    }

    public Administrator requiring(Change condition) {
        return withConditions(and(List.of(condition)));
    }

    /** Returns this administrator's {@link #conditions}, followed by the given changes, for use as one transaction. */
    public List<Change> and(List<Change> others) {
        return Stream.concat(conditions.stream(), others.stream()).toList();
    }
}
