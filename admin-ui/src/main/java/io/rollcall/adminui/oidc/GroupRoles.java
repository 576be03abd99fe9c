package io.rollcall.adminui.oidc;

import io.rollcall.adminui.viewer.Access;
import io.rollcall.adminui.viewer.Role;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Maps the groups of an OIDC provider to console roles. A user in several groups gets the permissions of all of those
 * groups. Each rule has the form {@code GROUP=ROLE} or {@code GROUP=ROLE:NAMESPACE}, for example:
 *
 * <pre>
 *   platform=administrator, alpha-team=operator:alpha, alpha-team=viewer:beta, "cn=ops,dc=example"=viewer
 * </pre>
 *
 * <p>As in CSV (RFC 4180), a name that contains a comma is enclosed in double quotes, and a double quote inside such a
 * name is doubled.
 *
 * @param rules the rules in configuration order; if there are none, no user can sign in through the provider
 */
public record GroupRoles(List<Rule> rules) {

    private static final String QUOTING_HINT = "; enclose a group name that contains a comma in double quotes)";
    private static final String EXPECTED =
            " (expected: GROUP=ROLE or GROUP=ROLE:NAMESPACE, separated by commas" + QUOTING_HINT;

    /** Matches one rule. Group 1 is the quoted group name, if the rule starts with one, and group 2 is the rest. */
    private static final Pattern RULE = Pattern.compile("\\s*+(?:\"((?:[^\"]++|\"\")*+)\")?([^,]*+),?");

    public GroupRoles {
        rules = List.copyOf(rules);
    }

    /** A rule that grants a role to the members of a group, either in one namespace or in all namespaces. */
    public record Rule(String group, Access access) {}

    /** @throws IllegalArgumentException if a rule is invalid; the message names the rule and the expected format */
    public static GroupRoles parse(String text) {
        List<Rule> rules = new ArrayList<>();
        for (Matcher rule = RULE.matcher(text); rule.find(); ) {
            String rest = rule.group(2).strip();
            if (rule.group(1) != null || !rest.isEmpty()) {
                rules.add(parseRule(rule.group(1), rest));
            }
        }
        return new GroupRoles(rules);
    }

    private static Rule parseRule(@Nullable String quotedGroup, String rest) {
        String text = quotedGroup == null ? rest : '"' + quotedGroup + '"' + rest;
        int equals = rest.lastIndexOf('=');
        boolean isValid =
                quotedGroup == null ? equals > 0 && !rest.startsWith("\"") : equals == 0 && !quotedGroup.isEmpty();
        if (!isValid) {
            throw new IllegalArgumentException("invalid rule '" + text + "'" + EXPECTED);
        }
        String[] parts = rest.substring(equals + 1).strip().split(":", 2);
        Role role = Arrays.stream(Role.values())
                .filter(candidate -> candidate.label().equals(parts[0].strip()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown role '" + parts[0].strip() + "' in '" + text
                        + "' (expected: viewer, operator or administrator" + QUOTING_HINT));
        return new Rule(
                quotedGroup == null ? rest.substring(0, equals).strip() : quotedGroup.replace("\"\"", "\""),
                parts.length == 1 ? Access.everywhere(role) : Access.in(List.of(parts[1].strip()), role));
    }

    /** Returns the combined roles that the rules grant to a member of these groups, or empty if no rule matches. */
    public Optional<Access> accessFor(Collection<String> groups) {
        return rules.stream()
                .filter(rule -> groups.contains(rule.group()))
                .map(Rule::access)
                .reduce(Access::union);
    }
}
