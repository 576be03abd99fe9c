package io.rollcall.server.base.config;

import static com.google.common.base.Preconditions.checkArgument;

import io.rollcall.server.base.identity.NamespaceName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One rule of the setting {@code oidc-roles}, which grants a console role to the members of an OIDC group. Each rule
 * has the form {@code GROUP=ROLE}, {@code GROUP=ROLE:NAMESPACE} or {@code GROUP=ROLE:team/TEAM}, for example:
 *
 * <pre>
 *   platform=administrator, research=operator:team/ml, research=viewer:beta, "cn=ops,dc=example"=viewer
 * </pre>
 *
 * <p>As in CSV (RFC 4180), a name that contains a comma is enclosed in double quotes, and a double quote inside such a
 * name is doubled.
 *
 * @param role viewer, operator or administrator
 * @param namespace the namespace in which the role applies
 * @param team the name of the team in which the role applies. A rule with neither applies to all namespaces.
 */
public record RoleMapping(String group, String role, Optional<NamespaceName> namespace, Optional<String> team) {
    private static final String TEAM_PREFIX = "team/";
    private static final Set<String> ROLES = Set.of("viewer", "operator", "administrator");
    private static final String QUOTING_HINT = "; enclose a group name that contains a comma in double quotes)";
    private static final String EXPECTED =
            " (expected: GROUP=ROLE, GROUP=ROLE:NAMESPACE or GROUP=ROLE:team/TEAM, separated by commas" + QUOTING_HINT;

    /** Matches one rule. Group 1 is the quoted group name, if the rule starts with one, and group 2 is the rest. */
    private static final Pattern RULE = Pattern.compile("\\s*+(?:\"((?:[^\"]++|\"\")*+)\")?([^,]*+),?");

    /** @throws IllegalArgumentException if a rule is invalid; the message names the rule and the expected format */
    static List<RoleMapping> parse(String text) {
        List<RoleMapping> rules = new ArrayList<>();
        for (Matcher rule = RULE.matcher(text); rule.find(); ) {
            String rest = rule.group(2).strip();
            if (rule.group(1) != null || !rest.isEmpty()) {
                rules.add(parseRule(rule.group(1), rest));
            }
        }
        return List.copyOf(rules);
    }

    private static RoleMapping parseRule(@Nullable String quotedGroup, String rest) {
        String text = quotedGroup == null ? rest : '"' + quotedGroup + '"' + rest;
        int equals = rest.lastIndexOf('=');
        boolean isValid =
                quotedGroup == null ? equals > 0 && !rest.startsWith("\"") : equals == 0 && !quotedGroup.isEmpty();
        checkArgument(isValid, "invalid rule '%s'%s", text, EXPECTED);
        String[] parts = rest.substring(equals + 1).strip().split(":", 2);
        String role = parts[0].strip();
        if (!ROLES.contains(role)) {
            throw new IllegalArgumentException("unknown role '" + role + "' in '" + text
                    + "' (expected: viewer, operator or administrator" + QUOTING_HINT);
        }
        String group = quotedGroup == null ? rest.substring(0, equals).strip() : quotedGroup.replace("\"\"", "\"");
        if (parts.length == 1) {
            return new RoleMapping(group, role, Optional.empty(), Optional.empty());
        }
        String scope = parts[1].strip();
        if (!scope.startsWith(TEAM_PREFIX)) {
            return new RoleMapping(group, role, Optional.of(namespace(scope)), Optional.empty());
        }
        String team = scope.substring(TEAM_PREFIX.length());
        checkArgument(
                NamespaceName.isTeamName(team), "team: '%s' (expected: 1 to 32 characters from a-z and 0-9)", team);
        return new RoleMapping(group, role, Optional.empty(), Optional.of(team));
    }

    private static NamespaceName namespace(String name) {
        try {
            return new NamespaceName(name);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("namespace: '" + name + "' (" + e.getMessage() + ")", e);
        }
    }
}
