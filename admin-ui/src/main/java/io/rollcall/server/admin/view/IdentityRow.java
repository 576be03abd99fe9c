package io.rollcall.server.admin.view;

import io.rollcall.server.tenant.identity.EnrolledIdentity;

/**
 * An enrolled identity as the pages show it.
 *
 * @param isOutdated whether the identity's holder has not yet installed the current gateway addresses and CAs
 * @param isRenewalExact whether the identity's {@code renewedAt} is certainly the time of its last renewal. That time
 *     is written to the store at most every ten minutes. This gateway may therefore not know of a later renewal that
 *     happened before it restarted, or at another gateway.
 */
public record IdentityRow(
        EnrolledIdentity identity, EnrolledIdentity.State state, boolean isOutdated, boolean isRenewalExact) {

    /** Returns how the identity enrolled, such as "pod raft-0". */
    public String origin() {
        EnrolledIdentity.Pod pod = identity.pod();
        return pod == null ? "join token " + identity.joinToken() : "pod " + pod.name();
    }
}
