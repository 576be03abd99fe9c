package io.rollcall.adminui.oidc;

import io.rollcall.adminui.viewer.Access;
import io.rollcall.adminui.viewer.Role;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Maps the groups of an OIDC provider to console roles. A user in several groups gets the permissions of all of those
 * groups. Each rule has the form {@code GROUP=ROLE} or {@code GROUP=ROLE:NAMESPACE}, for example:
 *
 * <pre>
 *   platform=administrator, alpha-team=operator:alpha, alpha-team=viewer:beta
 * </pre>
 *
 * @param rules the rules in configuration order; if there are none, no user can sign in through the provider
 */
public record GroupRoles(List<Rule> rules) {

    private static final String EXPECTED = " (expected: GROUP=ROLE or GROUP=ROLE:NAMESPACE, separated by commas)";

    public GroupRoles {
        rules = List.copyOf(rules);
    }

    /** A rule that grants a role to the members of a group, either in one namespace or in all namespaces. */
    public record Rule(String group, Access access) {}

    /** @throws IllegalArgumentException if a rule is invalid; the message names the rule and the expected format */
    public static GroupRoles parse(String text) {
        List<Rule> rules = new ArrayList<>();
        for (String rule : text.split(",", -1)) {
            if (!rule.isBlank()) {
                rules.add(parseRule(rule.strip()));
            }
        }
        return new GroupRoles(rules);
    }

    private static Rule parseRule(String text) {
        int equals = text.lastIndexOf('=');
        if (equals < 1) {
            throw new IllegalArgumentException("invalid rule '" + text + "'" + EXPECTED);
        }
        String[] parts = text.substring(equals + 1).strip().split(":", 2);
        Role role = Arrays.stream(Role.values())
                .filter(candidate -> candidate.label().equals(parts[0].strip()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown role '" + parts[0].strip() + "' in '" + text
                        + "' (expected: viewer, operator or administrator)"));
        return new Rule(
                text.substring(0, equals).strip(),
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
