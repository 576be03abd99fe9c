package io.rollcall.process;

import java.util.Locale;
import java.util.ResourceBundle;

/** The version of Rollcall. */
public final class Version {
    private Version() {}

    /** Returns the version of this build, such as {@code 0.1.0} or {@code 0.2.0-SNAPSHOT}. */
    public static String current() {
        // The manifest is not used, because it has the application's version if the client is merged into its jar.
        return ResourceBundle.getBundle("io.rollcall.process.build", Locale.ROOT)
                .getString("version");
    }
}
