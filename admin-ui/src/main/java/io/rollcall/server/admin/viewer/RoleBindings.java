package io.rollcall.server.admin.viewer;

import com.google.common.collect.Comparators;
import io.rollcall.server.access.https.limits.Requester;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.state.ChangeRefusedException;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The roles that a user or API token holds, globally or in individual namespaces. This record is stored as JSON, so
 * renaming a component changes the stored format. The following is an example of one user's roles:
 *
 * <pre>
 *   everywhere = null
 *   namespaces = {alpha: OPERATOR, beta: VIEWER}
 * </pre>
 *
 * <p>This user can view alpha and beta, but can make changes only in alpha. All other namespaces appear not to exist.
 *
 * @param everywhere the role in all current and future namespaces and for the gateway itself, or null if there is none
 * @param namespaces the roles in individual namespaces, keyed by name; the namespaces need not exist yet
 */
public record RoleBindings(@Nullable Role everywhere, SortedMap<String, Role> namespaces) {

    private static final int MAX_NAMESPACES = 1_000;

    public RoleBindings {
        if (namespaces.size() > MAX_NAMESPACES) {
            throw new IllegalArgumentException(
                    "too many namespaces: " + namespaces.size() + " (expected: at most " + MAX_NAMESPACES + ")");
        }
        namespaces.keySet().forEach(RoleBindings::requireValidName);
        namespaces = Collections.unmodifiableSortedMap(new TreeMap<>(namespaces));
    }

    /** @throws IllegalArgumentException if no namespace can have this name; the message is meant for the user */
    public static String requireValidName(String name) {
        if (name.equals(NamespaceName.GATEWAY)) {
            throw new IllegalArgumentException(
                    "the name '" + name + "' is reserved for the gateway itself; enter another namespace");
        }
        if (NamespaceName.parse(name).isEmpty()) {
            throw new IllegalArgumentException(
                    "invalid namespace name '" + name + "' (expected: 1 to 63 lower-case letters, digits and hyphens)");
        }
        return name;
    }

    /** Creates an instance that grants the given role in all namespaces. */
    public static RoleBindings everywhere(Role role) {
        return new RoleBindings(role, new TreeMap<>());
    }

    /** Creates an instance that grants the given role in only these namespaces. */
    public static RoleBindings in(Collection<String> namespaces, Role role) {
        return new RoleBindings(
                null,
                new TreeMap<>(namespaces.stream().distinct().collect(Collectors.toMap(name -> name, name -> role))));
    }

    /** Combines this instance with another. In each namespace, the result has the higher of the two roles. */
    public RoleBindings union(RoleBindings other) {
        SortedMap<String, Role> merged = new TreeMap<>(namespaces);
        other.namespaces.forEach((name, role) -> merged.merge(name, role, Comparators::max));
        Role highest =
                other.everywhere == null || includes(everywhere, other.everywhere) ? everywhere : other.everywhere;
        return new RoleBindings(highest, merged);
    }

    /** Returns whether the user has a role in this particular namespace, as opposed to a role in all namespaces. */
    public boolean hasRoleIn(String namespace) {
        return namespaces.containsKey(namespace);
    }

    /** Returns a copy without the role in this particular namespace. */
    public RoleBindings without(String namespace) {
        SortedMap<String, Role> remaining = new TreeMap<>(namespaces);
        remaining.remove(namespace);
        return new RoleBindings(everywhere, remaining);
    }

    /**
     * Returns whether these roles allow viewing the namespace. To check access to gateway-wide data, which belongs to
     * no namespace, pass {@code NamespaceName.GATEWAY}.
     */
    public boolean canView(String namespace) {
        return allows(Role.VIEWER, namespace);
    }

    /** Returns whether these roles allow viewing all namespaces and the gateway-wide data. */
    public boolean canViewAll() {
        return canView(NamespaceName.GATEWAY);
    }

    /** Returns whether the user has the {@code required} role, or a higher role, in the given namespace. */
    public boolean allows(Role required, String namespace) {
        return includes(everywhere, required) || includes(namespaces.get(namespace), required);
    }

    /** Refuses an action unless {@link #allows} permits it. */
    void require(Role required, String namespace) throws ChangeRefusedException {
        if (!allows(required, namespace)) {
            throw ChangeRefusedException.withMessage("refused", missingRoleMessage(required, namespace));
        }
    }

    /** Parses the name of a namespace. Returns empty if the name is invalid or the user may not view the namespace. */
    Optional<NamespaceName> visible(String namespace) {
        return canView(namespace) ? NamespaceName.parse(namespace) : Optional.empty();
    }

    /** Returns the message for a user whom {@link #allows} refuses. */
    public static String missingRoleMessage(Role required, String namespace) {
        String where = namespace.equals(NamespaceName.GATEWAY) ? "all namespaces" : namespace;
        return "Nothing was changed: this action requires the " + required.label() + " role in " + where + ".";
    }

    private static boolean includes(@Nullable Role role, Role required) {
        return role != null && role.compareTo(required) >= 0;
    }

    /** Returns whether the user has the administrator role in at least one namespace. */
    public boolean isAdministrator() {
        return everywhere == Role.ADMINISTRATOR || namespaces.containsValue(Role.ADMINISTRATOR);
    }

    /** Returns whether accounts and API tokens may be managed. */
    public boolean canManageAccounts() {
        return everywhere == Role.ADMINISTRATOR;
    }

    /** Returns the party whose limits apply to the requests of a user or API token that has these roles. */
    public Requester caller(String user) {
        if (canManageAccounts()) {
            return Requester.administrator(user);
        }
        if (canViewAll()) {
            return Requester.in("(all namespaces)", user);
        }
        return namespaces.isEmpty()
                ? Requester.in("(no namespace)", user)
                : new Requester(user, namespaces.keySet(), false);
    }

    /** Returns a human-readable description, such as {@code operator of alpha, beta}. */
    public String describe() {
        if (everywhere == null && namespaces.isEmpty()) {
            return "no role";
        }
        Stream<String> all = Stream.ofNullable(everywhere).map(role -> role.label() + " of all namespaces");
        Stream<String> named = new TreeSet<>(namespaces.values())
                .descendingSet().stream().map(role -> role.label() + " of " + names(role));
        return Stream.concat(all, named).collect(Collectors.joining("; "));
    }

    private String names(Role role) {
        return namespaces.entrySet().stream()
                .filter(entry -> entry.getValue() == role)
                .map(Map.Entry::getKey)
                .collect(Collectors.joining(", "));
    }
}
