package io.rollcall.cli.supervisor;

import java.util.Locale;

/**
 * The way in which the server must start. In the roles {@link #JOIN} and {@link #RESTART}, the server must not create a
 * new cluster by itself.
 */
enum Role {
    /** Create the cluster in an empty directory. */
    BOOTSTRAP,
    /**
     * Join the running members. The directory may hold data, but the server must not use that data to form a quorum
     * with its former peers.
     */
    JOIN,
    /** Continue as a member, with the existing data. */
    RESTART,
    /** Form the cluster again after a full stop. This member's data is the most recent of all members. */
    RECOVER,
    /** Form a cluster of this member alone, even if its data lists other members. An operator has requested that. */
    FORCE;

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
