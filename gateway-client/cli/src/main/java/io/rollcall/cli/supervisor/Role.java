package io.rollcall.cli.supervisor;

import java.util.Locale;

/** How the server must start. Only {@link #BOOTSTRAP} and {@link #RECOVER} permit it to form a cluster alone. */
enum Role {
    /** Create the cluster in an empty directory. */
    BOOTSTRAP,
    /** Join the peers. The directory may hold data, but the server must not restore its old quorum from it. */
    JOIN,
    /** Continue as a member, from the data. */
    RESTART,
    /** Form the cluster again from the data, which is the most advanced of all members. */
    RECOVER;

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
