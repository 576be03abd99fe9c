package io.rollcall.process;

import java.util.Locale;
import java.util.ResourceBundle;

/** The version of Rollcall. */
public final class Version {
    private Version() {}

    /** Returns the version of this build, such as {@code 0.1.0} or {@code 0.2.0-SNAPSHOT}. */
    public static String current() {
        // Read the version from a resource instead of the jar's manifest. If an application merges the Rollcall client
        // into its own jar, the manifest holds the application's version.
        return ResourceBundle.getBundle("io.rollcall.process.build", Locale.ROOT)
                .getString("version");
    }
}
