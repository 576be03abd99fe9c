package io.rollcall.server.tenant.team;

import static com.google.common.base.Preconditions.checkArgument;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import java.util.Optional;

/**
 * A team, which owns the namespaces whose records have its ID. The names of those namespaces start with the team's name
 * and a hyphen, but access always depends on the ID, never on the name. This record is stored as JSON, so renaming a
 * component changes the stored format.
 *
 * @param id a random value that distinguishes this team from deleted ones of the same name
 * @param maxNamespaces the maximum number of namespaces, from 0 to 1,000. Lowering it deletes no namespace.
 */
public record Team(String name, String id, int maxNamespaces) {
    public static final int DEFAULT_MAX_NAMESPACES = 10;

    /** The highest value that {@code maxNamespaces} can have. */
    public static final int LIMIT = Namespaces.MAX_NAMESPACES;

    /** @throws IllegalArgumentException if the name or the maximum is invalid */
    public Team {
        requireValidName(name);
        checkArgument(maxNamespaces >= 0 && maxNamespaces <= LIMIT, "a team's maximum must be from 0 to %s", LIMIT);
    }

    /** @throws IllegalArgumentException if no team can have this name; the message is meant for the user */
    public static String requireValidName(String name) {
        checkArgument(isValidName(name), "a team's name has 1 to 32 characters from a-z and 0-9, and no hyphen");
        return name;
    }

    public static boolean isValidName(String name) {
        return NamespaceName.isTeamName(name);
    }

    /**
     * Returns a namespace's prefix, which is the part of its name before the first hyphen. Returns empty if the name
     * has no hyphen, or if that part is not a valid team name.
     */
    public static Optional<String> prefixOf(String namespace) {
        return Optional.of(namespace.substring(0, Math.max(0, namespace.indexOf('-'))))
                .filter(Team::isValidName);
    }
}
