package io.rollcall.server.tenant.state;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The latest deletion of a namespace name. The record is permanent, so that a gateway that missed the deletion still
 * learns of it. This record is stored as JSON, so renaming a component changes the stored format.
 *
 * @param team the ID of the team that owned the namespace, or null
 * @param tokenCreator see {@link Administrator#tokenCreator}
 * @param displayName see {@link Administrator#displayName}
 * @param earlier earlier deletions of this name in the same team, at most one for each other user. Without them, a user
 *     could hide a deletion from the team by creating a throwaway namespace of the same name, whose automatic deletion
 *     would overwrite this record.
 * @param completion null while the namespace's data may still exist
 */
public record NamespaceDeletion(
        String namespace,
        @Nullable String team,
        String by,
        @Nullable String tokenCreator,
        @Nullable String displayName,
        Instant startedAt,
        List<Entry> earlier,
        @Nullable Completion completion) {

    private static final int MAX_EARLIER = 9;

    /** One deletion, as it is shown to the team that owned the namespace. */
    public record Entry(
            String namespace,
            String by,
            @Nullable String tokenCreator,
            @Nullable String displayName,
            Instant at) {
        /**
         * Returns the user who is responsible for the deletion. Only the latest deletion of each user is kept, for a
         * limited number of users. An API token counts as its creator, who could otherwise push out all other users'
         * entries by deleting the name repeatedly with different tokens.
         */
        private String user() {
            return tokenCreator == null ? by : tokenCreator;
        }
    }

    /** @param previous the record of the previous deletion of this name, or null if there was none */
    public static NamespaceDeletion started(
            String namespace,
            @Nullable String team,
            Administrator by,
            Instant now,
            @Nullable NamespaceDeletion previous) {
        Entry latest = new Entry(namespace, by.name(), by.tokenCreator(), by.displayName(), now);
        Stream<Entry> inherited = previous == null || team == null ? Stream.empty() : previous.entriesOf(team);
        List<Entry> earlier = inherited
                .filter(entry -> !entry.user().equals(latest.user()))
                .limit(MAX_EARLIER)
                .toList();
        return new NamespaceDeletion(
                namespace, team, by.name(), by.tokenCreator(), by.displayName(), now, earlier, null);
    }

    /** Returns the deletions of this name that the team may see, newest first. */
    public Stream<Entry> entriesOf(String teamId) {
        return teamId.equals(team)
                ? Stream.concat(
                        Stream.of(new Entry(namespace, by, tokenCreator, displayName, startedAt)), earlier.stream())
                : Stream.empty();
    }

    /**
     * @param registry the id of the registry in which the namespace was erased
     * @param revision the namespace's revision after the erasure
     */
    public record Completion(Instant at, String registry, long revision) {}

    /** Distinguishes this deletion from earlier ones of the same name. */
    public String id() {
        return namespace + "@" + startedAt.toEpochMilli();
    }

    public boolean isComplete() {
        return completion != null;
    }

    public NamespaceDeletion with(Completion completed) {
        return new NamespaceDeletion(namespace, team, by, tokenCreator, displayName, startedAt, earlier, completed);
    }
}
