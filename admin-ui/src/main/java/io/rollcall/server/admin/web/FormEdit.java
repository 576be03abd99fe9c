package io.rollcall.server.admin.web;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import io.javalin.http.Context;
import io.rollcall.text.Printable;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What a user has changed in a form that edits stored values. The form submits a hash of each value that it showed, so
 * a field that the user has left alone never undoes another user's change. An absent value is the same as an empty one.
 *
 * <pre>
 *   shown   submitted   stored now   result
 *   30s     30s         45s          45s stays
 *   30s     50s         30s          50s is saved
 *   30s     50s         45s          a conflict, and nothing is saved
 * </pre>
 *
 * @param changes the submitted text of each field that the user has changed
 * @param conflict the refusal, if another user has given one of those fields another value
 */
public record FormEdit(Map<String, String> changes, Optional<String> conflict) {
    private static final String FIELD = "shown_values";
    private static final int MAX_QUOTED_LENGTH = 100;

    /** Returns the value of the hidden field {@value #FIELD} for a form that shows the given stored values. */
    public static String shown(Map<String, String> stored) {
        return new TreeMap<>(stored)
                .entrySet().stream()
                        .map(field -> field.getKey() + "_" + hash(field.getValue()))
                        .collect(Collectors.joining(" "));
    }

    /**
     * Compares a submitted form with what it showed. Without the hidden field, all submitted fields count as changed.
     *
     * @param submitted the fields that the request has, which lack those that the form disables
     */
    public static FormEdit of(Context ctx, Map<String, String> stored, Map<String, String> submitted) {
        Map<String, String> shown = shownIn(ctx).orElse(null);
        if (shown == null) {
            return new FormEdit(submitted, Optional.empty());
        }
        Map<String, String> changes = new TreeMap<>(
                Maps.filterEntries(submitted, field -> !wasShown(shown, field.getKey(), field.getValue())));
        List<String> conflicts = changes.entrySet().stream()
                .flatMap(field ->
                        Optional.of(stored.getOrDefault(field.getKey(), "").strip())
                                .filter(now -> !wasShown(shown, field.getKey(), now) && !now.equals(field.getValue()))
                                .map(now -> field.getKey() + " is now " + quote(now, "not set") + ", and you entered "
                                        + quote(field.getValue(), "nothing"))
                                .stream())
                .toList();
        return new FormEdit(
                changes,
                conflicts.isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                "Nothing was changed, because someone else has made a change since you opened the form: "
                                        + String.join("; ", conflicts)
                                        + ". The form below has your input, and saving it again replaces that change."));
    }

    /** Like {@link #of}, for checkboxes, which a browser submits only if they are selected. */
    public static FormEdit ofSelection(Context ctx, Map<String, String> stored, Map<String, String> selected) {
        Map<String, String> submitted = new HashMap<>(selected);
        shownIn(ctx).orElse(stored).keySet().forEach(field -> submitted.putIfAbsent(field, ""));
        return of(ctx, stored, submitted);
    }

    /** Returns the stored values with the user's changes, and without empty values. */
    public Map<String, String> appliedTo(Map<String, String> stored) {
        Map<String, String> result = new TreeMap<>(stored);
        result.putAll(changes);
        result.values().removeIf(String::isEmpty);
        return result;
    }

    /** Returns the hidden field of the submitted form, for a response that shows the same form again. */
    public static Optional<String> submittedShown(Context ctx) {
        return Optional.ofNullable(ctx.formParam(FIELD));
    }

    private static Optional<Map<String, String>> shownIn(Context ctx) {
        return submittedShown(ctx).map(text -> {
            Map<String, String> hashes = new HashMap<>();
            for (String field : Splitter.on(' ').omitEmptyStrings().split(text)) {
                int end = field.lastIndexOf('_');
                hashes.put(field.substring(0, Math.max(0, end)), field.substring(end + 1));
            }
            return hashes;
        });
    }

    private static boolean wasShown(Map<String, String> shown, String field, String value) {
        return shown.getOrDefault(field, hash("")).equals(hash(value));
    }

    /** Browsers send each line break of a text area as CRLF. */
    private static String hash(String value) {
        return Digest.of(List.of(value.strip().replace("\r\n", "\n").getBytes(StandardCharsets.UTF_8)));
    }

    private static String quote(String value, String ifEmpty) {
        return value.isEmpty() ? ifEmpty : "'" + Printable.line(value, MAX_QUOTED_LENGTH) + "'";
    }
}
