package io.rollcall.server.registry;

import io.rollcall.server.base.error.Refusal;
import java.time.Instant;
import java.util.Map;

/**
 * Erases the nodes, ended sessions, bootstrap state, leader and change history of a namespace that is being deleted.
 * The reply is the revision of the empty state.
 *
 * <p>The revision is not reset, but increases. Other gateways and clients that remember a revision therefore see an
 * ordinary commit instead of a rollback. The commit has no log entries, so a watch cannot resume from a revision before
 * the erasure.
 *
 * @param expectedRevision the revision that the namespace must still have, or else the command is refused. If the
 *     revision has changed, another gateway may have completed the deletion, and the data may belong to a new namespace
 *     of the same name.
 * @param isDamaged whether the stored data could not be read, so that its revision is unknown
 */
record EraseNamespace(long expectedRevision, boolean isDamaged, Instant now) implements Command<Long> {

    @Override
    public ChangeCause cause() {
        return ChangeCause.ERASURE;
    }

    @Override
    public Map<String, Object> parameters() {
        return Map.of("first_revision", expectedRevision + 1, "last_revision", revision());
    }

    @Override
    public Long decide(Draft draft) {
        NamespaceState before = draft.state();
        if (before.revision() != expectedRevision) {
            throw Refusal.STORE_UNAVAILABLE.because("the namespace changed before it could be erased; try again");
        }
        if (isDamaged) {
            draft.erase(revision(), Branches.none().startedAs(before.branches().current()), now);
        } else if (!before.isEmpty() || (before.revision() > 0 && !before.isStored())) {
            // A namespace that has never changed has its first revision only in memory. The other gateways wait for the
            // revision in the reply, so it must be committed.
            draft.erase(revision(), before.branches(), now);
        }
        return draft.state().revision();
    }

    /**
     * Returns the revision that the namespace gets after the erasure, which is normally the next one.
     *
     * <p>If the namespace is damaged, this gateway does not know its last revision. Other gateways may remember that
     * revision, and would mistake a lower one for a rollback of the store. The current time in milliseconds is used
     * instead. It is certain to be higher, because no namespace has made one change per millisecond since 1970.
     */
    private long revision() {
        return Math.max(expectedRevision + 1, isDamaged ? now.toEpochMilli() : 0);
    }
}
