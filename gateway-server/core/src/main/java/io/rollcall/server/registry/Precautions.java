package io.rollcall.server.registry;

import io.rollcall.server.base.identity.Session;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the gateway has learned in an epoch that makes it more careful with the next bootstrap grant. This is part of the
 * stored {@link Bootstrap} state, so it survives a restart of the gateway, and ends with the epoch.
 *
 * @param restored null unless the epoch comes from a backup, or was adopted from a member since that restore
 * @param isGrantReceived whether a holder without an incarnation has sent a heartbeat, which proves that the reply with
 *     its grant has arrived (B1)
 * @param reachedMembers the incarnation numbers of the expired members that have accepted a probe (B4)
 * @param laterEpoch null unless the gateway has refused a member of a later epoch (B7)
 */
public record Precautions(
        @Nullable Restored restored,
        boolean isGrantReceived,
        List<Long> reachedMembers,
        @Nullable LaterEpoch laterEpoch) {
    static final Precautions NONE = new Precautions(null, false, List.of(), null);

    private static final int REACHED_BYTES = 24;
    private static final int REFUSED_BYTES = 128;

    public Precautions {
        reachedMembers = List.copyOf(reachedMembers);
    }

    /** Returns whether an expired member has accepted a probe; see {@link FormerMember.Reached}. */
    public boolean wasReached(Session member) {
        return reachedMembers.contains(member.incarnation().number());
    }

    /** Returns the approximate size in memory and in the store, in bytes. */
    int estimatedBytes() {
        return REACHED_BYTES * reachedMembers.size()
                + (restored == null ? 0 : REFUSED_BYTES * restored.refused().size());
    }

    Precautions with(Restored changed) {
        return new Precautions(changed, isGrantReceived, reachedMembers, laterEpoch);
    }

    Precautions with(LaterEpoch later) {
        return new Precautions(restored, isGrantReceived, reachedMembers, later);
    }

    Precautions withGrantReceived() {
        return new Precautions(restored, true, reachedMembers, laterEpoch);
    }

    Precautions withReachedMembers(List<Long> incarnations) {
        return new Precautions(restored, isGrantReceived, incarnations, laterEpoch);
    }
}
