package io.rollcall.server.store.etcd;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Identifies etcd versions with known bugs. */
public final class EtcdVersion {
    private static final Pattern VERSION = Pattern.compile("(\\d+)\\.(\\d+)\\.(\\d+).*");
    private static final int FIXED_IN_3_4 = 31;
    private static final int FIXED_IN_3_5 = 13;

    private EtcdVersion() {}

    /**
     * Returns whether this version is affected by etcd issue 15247. In affected versions, an etcd leader that resumes
     * after a pause revokes leases that clients have meanwhile renewed with the new leader.
     */
    public static boolean revokesRenewedLeases(String version) {
        Matcher parts = VERSION.matcher(version);
        if (!parts.matches() || Integer.parseInt(parts.group(1)) != 3) {
            return false;
        }
        int minor = Integer.parseInt(parts.group(2));
        int patch = Integer.parseInt(parts.group(3));
        return minor < 4 || (minor == 4 && patch < FIXED_IN_3_4) || (minor == 5 && patch < FIXED_IN_3_5);
    }
}
