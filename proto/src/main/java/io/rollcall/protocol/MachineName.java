package io.rollcall.protocol;

import java.util.regex.Pattern;

/**
 * The rule for the name that a machine reports when it enrolls, usually its host name. The gateway cannot verify a
 * name, so it is only a label, and need not be unique. It has no spaces, and no punctuation except dots, underscores
 * and hyphens, so that it cannot be mistaken for a part of the message or the command in which it appears.
 */
public final class MachineName {
    /**
     * Describes the valid names, for use in error messages. The maximum length is that of a DNS name (RFC 1035 §2.3.4).
     */
    public static final String EXPECTED =
            "1 to 253 letters, digits, dots, underscores and hyphens, starting with a letter or digit";

    private static final Pattern FORMAT = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,252}");

    private MachineName() {}

    public static boolean isValid(String name) {
        return FORMAT.matcher(name).matches();
    }
}
