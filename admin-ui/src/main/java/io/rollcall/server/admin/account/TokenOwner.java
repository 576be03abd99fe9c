package io.rollcall.server.admin.account;

import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.base.system.Secrets;

/**
 * The owner of an API token. A token works only while its owner exists and has the {@code version} that is recorded
 * here. Removing the owner therefore invalidates all of its tokens at once. The tokens need not be deleted one by one,
 * which could fail halfway or miss a token that has just been created.
 *
 * <p>This record is stored as JSON, so renaming a component changes the stored format.
 *
 * @param name one of the {@link io.rollcall.server.admin.CallerNames}, or an empty string for the gateway
 * @param version a value that changes when the owner's tokens must stop working. For a team, it is the team's ID. For
 *     an OIDC user, it is the hash of the OIDC settings. For an account, it is a fingerprint of the salted password
 *     hash.
 * @param displayName a name for display only, which need not be unique
 */
public record TokenOwner(Type type, String name, String version, String displayName) {
    public static final TokenOwner GATEWAY = new TokenOwner(Type.GATEWAY, "", "", "gateway");

    static final String TEAM_PREFIX = "team/";

    /** The kind of owner. The constant names are part of the stored format. */
    public enum Type {
        GATEWAY,
        TEAM,
        ACCOUNT,
        OIDC_USER
    }

    /**
     * Returns the owner to record in an account's personal tokens. The owner's version is derived from the password
     * hash, so changing the password invalidates those tokens. A user who suspects a stolen session changes the
     * password, and a token that the thief has created must then stop working too.
     */
    public static TokenOwner of(Account account) {
        return new TokenOwner(Type.ACCOUNT, account.name(), Secrets.fingerprint(account.password()), account.name());
    }

    /**
     * Returns the owner of a new token with these roles that is meant for automation rather than for a person. If the
     * token's only role is in one team, that team owns it. Otherwise, the gateway does.
     */
    static TokenOwner ofAutomation(RoleBindings access) {
        if (access.canViewAll()
                || !access.namespaces().isEmpty()
                || access.teams().size() != 1) {
            return GATEWAY;
        }
        String team = access.teams().values().iterator().next().name();
        return new TokenOwner(Type.TEAM, TEAM_PREFIX + team, access.teams().firstKey(), "team " + team);
    }

    public boolean isGateway() {
        return type == Type.GATEWAY;
    }

    public boolean isPerson() {
        return type == Type.ACCOUNT || type == Type.OIDC_USER;
    }

    /** Returns whether the viewer may see and revoke this owner's tokens. */
    public boolean isManagedBy(Viewer viewer) {
        return viewer.access().canManageAccounts()
                || (isPerson() && name.equals(viewer.name()))
                || (type == Type.TEAM && viewer.access().allowsInTeam(Role.ADMINISTRATOR, version));
    }
}
