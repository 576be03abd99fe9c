package io.rollcall.server.admin.viewer;

import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.NamespaceDefinition;
import io.rollcall.server.base.config.NamespaceDefinition.Managed;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.tenant.state.IssuanceRules;
import io.rollcall.server.tenant.state.NamespaceRecord;
import io.rollcall.server.tenant.state.Team;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The decision on whether a user may create, configure or delete a namespace because the user administers the
 * namespace's team.
 *
 * @param team the team for which the user acts, or null if none of the user's team roles permits the change
 * @param hint a sentence that explains why the user's team role is not enough, to append to the error message if the
 *     change is refused; may be empty
 */
public record Delegation(@Nullable Team team, String hint) {
    public static final Delegation NONE = new Delegation(null, "");

    private static final String IDLE_TIME = "delete-when-idle";

    /**
     * The only fields of a namespace that a team's administrator may set. All other fields, including any that are
     * added in the future, require an administrator of all namespaces. Quotas are excluded because they divide the
     * gateway's capacity among tenants. The settings for an external CA and for enrolling Kubernetes pods are excluded
     * because they make the gateway fetch URLs and accept credentials from other issuers.
     */
    static final Set<String> TEAM_FIELDS = Set.of(
            Setting.HEARTBEAT_INTERVAL.name(),
            Setting.NODE_TIMEOUT.name(),
            Setting.BOOTSTRAP_POLICY.name(),
            Managed.LIFETIME,
            ExternalTrust.DISCOVERY,
            IDLE_TIME);

    /**
     * Decides whether the user's role in a team permits setting these fields of a namespace.
     *
     * @param owner the team that owns the namespace or would own it, or empty if the user does not administer that team
     * @param isExternal whether the namespace exists and has an external CA
     */
    static Delegation of(RoleBindings access, Optional<Team> owner, boolean isExternal, Collection<String> fields) {
        if (owner.isEmpty()) {
            String prefixes = String.join("- or ", access.teamsWith(Role.ADMINISTRATOR));
            return new Delegation(
                    null,
                    " Your role in a team is enough only for namespaces whose names start with " + prefixes + "-.");
        }
        if (isExternal) {
            return new Delegation(null, " A team cannot do this in a namespace that has an external CA.");
        }
        String central = fields.stream()
                .filter(field -> !TEAM_FIELDS.contains(field))
                .sorted()
                .collect(Collectors.joining(", "));
        return central.isEmpty()
                ? new Delegation(owner.get(), "")
                : new Delegation(null, " A team cannot set " + central + ".");
    }

    /** Returns the fields that the creation of a namespace sets. */
    public static List<String> fields(NamespaceSettings own, IssuanceRules issuing, @Nullable Duration idleTime) {
        List<String> fields = new ArrayList<>(own.values().keySet());
        fields.addAll(issuing.changesSince(IssuanceRules.DEFAULT));
        if (idleTime != null) {
            fields.add(IDLE_TIME);
        }
        return fields;
    }

    /**
     * Returns the names of the fields that a change to a namespace sets. A field of the issuance rules is included only
     * if its new value differs from the one in {@code previous}. A permission check that uses this result is therefore
     * valid only while the stored record still equals {@code previous}. The caller must not store the change if the
     * record has changed since.
     */
    public static List<String> fields(
            NamespaceRecord previous, NamespaceSettings changes, @Nullable IssuanceRules issuing) {
        List<String> fields = new ArrayList<>(changes.values().keySet());
        if (issuing != null) {
            fields.addAll(issuing.changesSince(
                    Objects.requireNonNull(previous.issued()).settings()));
        }
        return fields;
    }

    /**
     * Returns the names of the fields that a namespace definition sets, so that the user's permission to set them can
     * be checked. A field is included even if the namespace already has the given value. Otherwise, a team's
     * administrator could write that value back just after an administrator of all namespaces has changed it, and so
     * undo the change.
     */
    public static List<String> fields(NamespaceDefinition definition) {
        if (!(definition instanceof Managed managed)) {
            return List.of(ExternalTrust.BUNDLE);
        }
        List<String> fields = new ArrayList<>(managed.settings().values().keySet());
        managed.credentialLifetime().ifPresent(value -> fields.add(Managed.LIFETIME));
        managed.certificateOnlyDiscovery().ifPresent(value -> fields.add(ExternalTrust.DISCOVERY));
        managed.kubernetes().ifPresent(value -> fields.add(Managed.KUBERNETES));
        return fields;
    }
}
