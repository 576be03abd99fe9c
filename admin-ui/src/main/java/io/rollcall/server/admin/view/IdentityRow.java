package io.rollcall.server.admin.view;

import io.rollcall.server.tenant.state.EnrolledIdentity;
import java.time.Instant;
import java.util.function.Predicate;

/**
 * An enrolled identity as the pages show it.
 *
 * @param isOutdated whether the identity has not installed the current addresses and CAs
 * @param isRenewalExact whether the identity cannot have renewed after its {@code renewedAt}
 */
public record IdentityRow(
        EnrolledIdentity identity, EnrolledIdentity.State state, boolean isOutdated, boolean isRenewalExact) {

    /**
     * The store receives a renewal at most every ten minutes, so a gateway has exact times only for those that it has
     * served since it started. In a gateway cluster, another gateway may have served a later one.
     */
    public static IdentityRow of(
            EnrolledIdentity identity,
            Predicate<EnrolledIdentity> outdated,
            Instant startedAt,
            boolean isClustered,
            Instant now) {
        return new IdentityRow(
                identity,
                identity.state(now),
                outdated.test(identity),
                !isClustered && !identity.renewedAt().isBefore(startedAt));
    }

    /** Returns how the identity enrolled, such as "pod raft-0". */
    public String origin() {
        EnrolledIdentity.Pod pod = identity.pod();
        return pod == null ? "join token " + identity.joinToken() : "pod " + pod.name();
    }
}
