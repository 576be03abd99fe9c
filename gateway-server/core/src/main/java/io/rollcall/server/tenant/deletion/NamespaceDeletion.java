package io.rollcall.server.tenant.deletion;

import io.rollcall.server.tenant.change.Administrator;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records the most recent deletion of a namespace with a given name. The record is kept until the
 * {@link DeletedNameCollector} forgets the name. This record is stored as JSON, so renaming a component changes the
 * stored format.
 *
 * @param team the ID of the team that owned the namespace, or null
 * @param tokenCreator see {@link Administrator#tokenCreator}
 * @param displayName see {@link Administrator#displayName}
 * @param earlier the deletions of the team's earlier namespaces with this name. Only each user's latest deletion is
 *     kept. Without this list, a user could delete a namespace, and then hide that from the team by creating a
 *     throwaway namespace of the same name, whose automatic deletion would overwrite this record.
 * @param completion when the namespace's data was erased, or null while that data may still exist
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
         * Returns the user who is responsible for the deletion. For a deletion with an API token, this is the user who
         * created the token.
         *
         * <p>The history of a namespace name keeps one entry per user, for a limited number of users. If each token
         * counted as a separate user, someone could push all other entries out of the history by repeatedly creating
         * and deleting the namespace with different tokens.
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
     * Records that the data of a deleted namespace has been erased from the registry.
     *
     * @param registry the ID that the registry had at that time
     * @param revision the namespace's revision after its data was erased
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
