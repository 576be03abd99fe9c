package io.rollcall.server.enroll.state;

/** The stored records of enrollment, which every gateway has in memory. */
public record EnrollmentState(
        ManagedNamespaces namespaces, JoinTokens tokens, Identities identities, RenewalLog renewals) {
    /** Deletes the records that no longer have an effect. Blocks while it writes to the store. */
    public void prune() {
        new RecordPruner(namespaces, tokens, identities, renewals).prune();
    }
}
