package io.rollcall.text;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Keeps a secret out of error messages if a user has given it in place of its file's path. A password can look like any
 * path, so such a value is shown only if it names an existing file. Immutable.
 */
public final class PastedSecrets {
    /** The error for a secret's file that cannot be found. It follows the name of the setting or option. */
    public static final String NO_SUCH_FILE = "the file cannot be read, because it does not exist or its directory is"
            + " not accessible; give the file's path, not the secret (the value is not shown)";

    private static final String HIDDEN = "***";
    private static final Pattern OPTION = Pattern.compile("--[a-z][a-z0-9-]*");

    /**
     * Matches the options that name a secret's file. The suffix {@code -file} is optional, because a user who passes
     * the secret itself is likely to omit it.
     */
    private static final Pattern SECRET_OPTION = Pattern.compile("--[a-z-]*(key|login|password|secret|token)(-file)?");

    private final Map<String, String> replacements = new HashMap<>();

    /**
     * Finds the arguments that may contain a secret. These are all arguments between a secret's option and the next
     * option, because a shell splits an unquoted secret at its spaces.
     */
    public PastedSecrets(String... arguments) {
        boolean isInSecret = false;
        boolean expectsSecret = false;
        for (String argument : arguments) {
            String name = argument.split("=", 2)[0];
            if (SECRET_OPTION.matcher(name).matches()) {
                isInSecret = true;
                expectsSecret = name.equals(argument);
                if (!expectsSecret) {
                    replacements.put(argument, name);
                    replacements.put(argument.substring(name.length() + 1), HIDDEN);
                }
            } else if (expectsSecret || (isInSecret && !OPTION.matcher(name).matches())) {
                expectsSecret = false;
                replacements.put(argument, HIDDEN);
            } else {
                isInSecret = false;
            }
        }
    }

    /** Returns the text to show for one of the arguments. */
    public String mask(String argument) {
        return replacements.getOrDefault(argument, argument);
    }

    /** Masks the arguments that a message has in single quotes. */
    public String maskQuoted(String message) {
        String masked = message;
        for (String argument : replacements.keySet()) {
            masked = masked.replace("'" + argument + "'", "'" + mask(argument) + "'");
        }
        return masked;
    }
}
