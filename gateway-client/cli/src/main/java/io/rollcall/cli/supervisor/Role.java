package io.rollcall.cli.supervisor;

import java.util.Locale;

/** How the server must start. In the roles {@link #JOIN} and {@link #RESTART}, it must not form a cluster alone. */
enum Role {
    /** Create the cluster in an empty directory. */
    BOOTSTRAP,
    /** Join the peers. The directory may hold data, but the server must not restore its old quorum from it. */
    JOIN,
    /** Continue as a member, from the data. */
    RESTART,
    /** Form the cluster again from the data, which is the most advanced of all members. */
    RECOVER,
    /** Form a cluster of this member alone from the data, whichever members that names, as an operator has decided. */
    FORCE;

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
