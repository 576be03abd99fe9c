package io.rollcall.server.admin.view;

import io.rollcall.server.tenant.state.EnrolledIdentity;

/**
 * An enrolled identity as the pages show it.
 *
 * @param isOutdated whether the identity has not installed the current addresses and CAs
 * @param isRenewalExact whether the identity cannot have renewed after its {@code renewedAt}
 */
public record IdentityRow(
        EnrolledIdentity identity, EnrolledIdentity.State state, boolean isOutdated, boolean isRenewalExact) {

    /** Returns how the identity enrolled, such as "pod raft-0". */
    public String origin() {
        EnrolledIdentity.Pod pod = identity.pod();
        return pod == null ? "join token " + identity.joinToken() : "pod " + pod.name();
    }
}
