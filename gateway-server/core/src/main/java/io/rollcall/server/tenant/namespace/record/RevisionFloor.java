package io.rollcall.server.tenant.namespace.record;

import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.store.records.WriteConflictException;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The revision at which new namespaces begin. It is above the last revision of every name that the gateways have
 * forgotten, so the revisions under a name never decrease. The floor only rises, and is never cached.
 *
 * <p>A new namespace's first revision therefore reveals the highest revision of any forgotten name, but not whose it
 * was. Likewise, a name that is reused earlier reveals how many changes its previous tenant has made.
 *
 * @param json the record as it was read from the store, or null if no name has been forgotten yet
 */
public record RevisionFloor(long revision, @Nullable String json) {
    private static final String KEY = "latest";

    public record Stored(long revision) {}

    public static RevisionFloor read(RecordStore store) throws IOException {
        String json = store.get(Kind.REVISION_FLOOR, KEY);
        return new RevisionFloor(
                json == null
                        ? 0
                        : StoredRecords.fromJson(Kind.REVISION_FLOOR, json, Stored.class)
                                .revision(),
                json);
    }

    /** Makes the floor higher than {@code lastRevision}, unless it already is. */
    public static void raiseAbove(RecordStore store, long lastRevision) throws IOException {
        RevisionFloor floor = read(store);
        String raised = StoredRecords.toJson(new Stored(lastRevision + 1));
        if (floor.revision <= lastRevision
                && !store.commit(List.of(new Change(Kind.REVISION_FLOOR, KEY, floor.json, raised)))) {
            throw new WriteConflictException();
        }
    }

    /** Returns a condition that makes a write fail if the floor has risen since it was read. */
    Change unchanged() {
        return Change.check(Kind.REVISION_FLOOR, KEY, json);
    }
}
