package io.rollcall.server.admin.view;

import io.rollcall.server.tenant.state.EnrolledIdentity;

/**
 * An enrolled identity as the pages show it.
 *
 * @param isOutdated whether the identity's holder has not yet installed the current gateway addresses and CAs
 * @param isRenewalExact whether {@code renewedAt} is certainly the last renewal. Renewals are stored at most every ten
 *     minutes, so there may have been a later one before a restart or at another gateway.
 */
public record IdentityRow(
        EnrolledIdentity identity, EnrolledIdentity.State state, boolean isOutdated, boolean isRenewalExact) {

    /** Returns how the identity enrolled, such as "pod raft-0". */
    public String origin() {
        EnrolledIdentity.Pod pod = identity.pod();
        return pod == null ? "join token " + identity.joinToken() : "pod " + pod.name();
    }
}
