package io.rollcall.server.base.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.server.base.system.Problems;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.text.similarity.LevenshteinDistance;

/** Suggests the valid name with the closest spelling for an unknown option or configuration key. */
public final class NearestName {
    private static final int MAX_EDIT_DISTANCE = 4;

    private NearestName() {}

    /** Returns a message suffix such as {@code "; did you mean 'port'?"}, or an empty string if no name is similar. */
    public static String hint(String input, Collection<String> names) {
        return find(input, names).map(name -> "; did you mean '" + name + "'?").orElse("");
    }

    /** Reports each key of a YAML mapping that is not among the known ones. */
    static void rejectUnknownKeys(JsonNode mapping, String keyPrefix, List<String> known, Problems problems) {
        for (Map.Entry<String, JsonNode> entry : mapping.properties()) {
            if (!known.contains(entry.getKey())) {
                problems.add(keyPrefix + entry.getKey() + ": unknown key" + hint(entry.getKey(), known));
            }
        }
    }

    private static Optional<String> find(String input, Collection<String> names) {
        if (names.contains(input + Setting.SECRET_SUFFIX)) {
            return Optional.of(input + Setting.SECRET_SUFFIX);
        }
        LevenshteinDistance distance = LevenshteinDistance.getDefaultInstance();
        return names.stream()
                .filter(name -> distance.apply(input, name) <= MAX_EDIT_DISTANCE)
                .min(Comparator.comparing((String name) -> distance.apply(input, name))
                        .thenComparing(Comparator.naturalOrder()));
    }
}
