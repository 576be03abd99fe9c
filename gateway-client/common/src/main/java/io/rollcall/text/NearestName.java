package io.rollcall.text;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.IntStream;

/** Suggests the valid name with the closest spelling for an unknown command, option or configuration key. */
public final class NearestName {
    private static final int MAX_EDIT_DISTANCE = 4;

    private NearestName() {}

    /** Returns a message suffix such as {@code "; did you mean 'port'?"}, or an empty string if no name is similar. */
    public static String hint(String input, Collection<String> names) {
        return find(input, names).map(name -> "; did you mean '" + name + "'?").orElse("");
    }

    private static Optional<String> find(String input, Collection<String> names) {
        // A user who passes a secret instead of its file is likely to omit this suffix.
        if (names.contains(input + "-file")) {
            return Optional.of(input + "-file");
        }
        return names.stream()
                .filter(name -> isSimilar(input, name))
                .min(Comparator.comparingInt((String name) -> editDistance(input, name))
                        .thenComparing(Comparator.naturalOrder()));
    }

    /** Any two short words are only a few edits apart, so at least half of the longer word must match. */
    private static boolean isSimilar(String input, String name) {
        return editDistance(input, name) <= Math.min(MAX_EDIT_DISTANCE, Math.max(input.length(), name.length()) / 2);
    }

    /** Returns the Levenshtein distance: how many characters must be inserted, deleted or replaced. */
    private static int editDistance(String from, String to) {
        int[] previous = IntStream.rangeClosed(0, to.length()).toArray();
        for (int i = 1; i <= from.length(); i++) {
            int[] current = new int[previous.length];
            current[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int withReplacement = previous[j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                current[j] = Math.min(withReplacement, Math.min(previous[j], current[j - 1]) + 1);
            }
            previous = current;
        }
        return previous[to.length()];
    }
}
