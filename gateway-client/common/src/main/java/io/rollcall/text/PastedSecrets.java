package io.rollcall.text;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Keeps secrets out of error messages. Some options expect the path of a file that holds a secret, and a user may pass
 * the secret itself by mistake. A password cannot be distinguished from a path by its form, so the value of such an
 * option is shown only if it names an existing file. Immutable.
 */
public final class PastedSecrets {
    /**
     * The error message for the case that a file with a secret cannot be found. Callers put the name of the setting or
     * option in front of it.
     */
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
     * Finds the arguments that may contain a secret. After an option such as {@code --token-file}, every argument up to
     * the next option counts, because a shell splits an unquoted secret at its spaces.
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

    /** Returns a command-line argument as an error message may show it, with any possible secret hidden. */
    public String mask(String argument) {
        return replacements.getOrDefault(argument, argument);
    }

    /** Returns the message with possible secrets hidden. Only arguments that appear in single quotes are replaced. */
    public String maskQuoted(String message) {
        String masked = message;
        for (String argument : replacements.keySet()) {
            masked = masked.replace("'" + argument + "'", "'" + mask(argument) + "'");
        }
        return masked;
    }
}
