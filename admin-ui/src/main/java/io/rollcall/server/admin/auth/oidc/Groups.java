package io.rollcall.server.admin.auth.oidc;

import io.rollcall.text.Printable;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The groups that an OIDC provider reports for a user.
 *
 * @param diagnosis the explanation to log if the user gets no role, such as that the groups claim is missing or that no
 *     rule matches the groups
 */
public record Groups(List<String> names, String diagnosis) {

    private static final int MAX_LOGGED_NAMES = 30;
    private static final int MAX_LOGGED_NAME_LENGTH = 100;

    /**
     * Reads the groups from a claim, whose value is a list of strings, a single string, or an object whose keys are
     * the groups.
     *
     * @param claim the claim's name, or the dot-separated path of a nested claim, such as {@code realm_access.roles}
     */
    static Groups in(Map<String, Object> claims, String claim) {
        Object value = find(claims, claim);
        if (value == null) {
            return new Groups(List.of(), describeMissing(claims, claim));
        }
        List<?> values = elements(value);
        List<String> names = values.stream()
                .filter(String.class::isInstance)
                .map(String.class::cast)
                .toList();
        if (!names.isEmpty()) {
            return new Groups(names, "no rule in oidc-roles matches the user's groups: " + forLog(names));
        }
        String problem = value.equals(List.of()) || value.equals(Map.of())
                ? "is empty"
                : "is not a string, a list of strings, or an object that maps groups to true or to objects";
        return new Groups(names, "the claim '" + claim + "' " + problem);
    }

    /**
     * Returns the groups in a claim's value. Some providers send an object instead of a list, and the object's keys are
     * then the groups. For example, Zitadel uses the user's roles as keys, and the organizations that granted each role
     * as values. A key counts as a group only if its value is {@code true} or a non-empty object.
     */
    private static List<?> elements(Object value) {
        if (value instanceof Map<?, ?> object) {
            return object.entrySet().stream()
                    .filter(entry -> Boolean.TRUE.equals(entry.getValue())
                            || (entry.getValue() instanceof Map<?, ?> details && !details.isEmpty()))
                    .map(Map.Entry::getKey)
                    .toList();
        }
        return value instanceof List<?> list ? list : List.of(value);
    }

    /**
     * Returns the claim at a dot-separated path, or null if there is none. A dot may also be part of a claim's name, as
     * in {@code https://example.org/roles}. This method therefore first tries the whole path as one name, and then
     * tries each dot in turn as the separator before a nested claim.
     */
    private static @Nullable Object find(Map<?, ?> claims, String path) {
        Object value = claims.get(path);
        for (int dot = path.indexOf('.'); value == null && dot >= 0; dot = path.indexOf('.', dot + 1)) {
            if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> nested) {
                value = find(nested, path.substring(dot + 1));
            }
        }
        return value;
    }

    private static String describeMissing(Map<String, Object> claims, String claim) {
        if (claims.get("_claim_names") instanceof Map<?, ?> distributed && distributed.containsKey(claim)) {
            return "the provider sent a reference instead of the claim '" + claim + "' (OpenID Connect Core §5.6.2),"
                    + " probably because the user has too many groups; configure the provider to send fewer groups";
        }
        return "neither the ID token nor the userinfo response has the claim '" + claim
                + "'; check oidc-groups-claim and oidc-scopes (received claims: "
                + forLog(claims.keySet().stream().sorted().toList()) + ")";
    }

    private static String forLog(Collection<String> names) {
        String listed = names.stream()
                .limit(MAX_LOGGED_NAMES)
                .map(name -> '"' + Printable.line(name, MAX_LOGGED_NAME_LENGTH) + '"')
                .collect(Collectors.joining(", "));
        return names.size() > MAX_LOGGED_NAMES
                ? listed + " and " + (names.size() - MAX_LOGGED_NAMES) + " more"
                : listed;
    }
}
