package io.rollcall.server.tenant.namespace.record;

import io.rollcall.server.store.records.AddedField;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.change.Creator;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link NamespaceRecord} that only a {@link ManagedNamespace} has. This record is stored as JSON, so
 * renaming a component changes the stored format.
 *
 * @param authorities the CAs, oldest first; never empty
 * @param longerCredentialsUntil if an administrator has reduced the lifetime of credentials, the time by which all
 *     credentials with the previous, longer lifetime have expired
 * @param closingSince null unless a throwaway namespace is about to be deleted (E7). It is then the time at which the
 *     owning gateway began to check once more that the namespace is idle. No node can register, enroll or renew during
 *     that check.
 * @param idleRestarts how often a request has restarted the idle time of a throwaway namespace (E7), or null for never
 * @param creatorDisplayName the {@link Administrator#displayName} of the user in {@code createdBy}, or null
 */
public record Issuance(
        String createdBy,
        Instant createdAt,
        List<Authority> authorities,
        Instant longerCredentialsUntil,
        @Nullable Instant closingSince,
        @AddedField @Nullable Long idleRestarts,
        @AddedField @Nullable String creatorDisplayName) {
    public Issuance {
        if (authorities.stream().allMatch(ca -> ca.retiresAt() != null)) {
            throw new IllegalArgumentException("a managed namespace needs a CA that does not retire");
        }
        authorities = List.copyOf(authorities);
    }

    /** Returns the creator's name for people to read. */
    public String creatorLabel() {
        return Creator.label(createdBy, creatorDisplayName);
    }
}
