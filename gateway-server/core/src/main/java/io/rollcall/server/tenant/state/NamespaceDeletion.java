package io.rollcall.server.tenant.state;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The latest deletion of a namespace name. The record is permanent, so that a gateway that missed the deletion still
 * learns of it. This record is stored as JSON, so renaming a component changes the stored format.
 *
 * @param completion null while the namespace's data may still exist
 */
public record NamespaceDeletion(
        String namespace,
        String by,
        Instant startedAt,
        @Nullable Completion completion) {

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
        return new NamespaceDeletion(namespace, by, startedAt, completed);
    }
}
