package io.rollcall.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Accounts, OIDC users and API tokens. */
public final class AccountTypes {
    private AccountTypes() {}

    public record AccountList(List<Account> accounts) {}

    /** @param mustChangePassword Whether the user still has to replace a one-time password. */
    public record Account(String user, Access access, boolean mustChangePassword) {}

    /** @param globalRole The role in all namespaces. */
    public record Access(
            @Schema(ref = "Role") @Nullable String globalRole,
            @Schema(ref = "Role") Map<String, String> teams,
            @Schema(ref = "Role") Map<String, String> namespaces) {}

    public record OidcUserList(List<OidcUser> oidcUsers) {}

    /**
     * @param user The name that identifies the user, such as oidc/4711.
     * @param displayName A name that the user may have chosen.
     * @param apiTokens The number of valid personal tokens.
     */
    public record OidcUser(String user, String displayName, boolean signedIn, int apiTokens) {}

    public record ApiTokenList(List<ApiToken> apiTokens) {}

    /**
     * @param owner A user's name, team/NAME, or null for the gateway.
     * @param lastUsedAt Updated at most once an hour.
     */
    public record ApiToken(
            String name,
            @Nullable String owner,
            Access access,
            String createdBy,
            Instant createdAt,
            Instant expiresAt,
            @Nullable Instant lastUsedAt) {}

    /**
     * @param name The name of the account or API token.
     * @param secret The password or token, which cannot be retrieved again.
     */
    public record Secret(String name, String secret) {
        /** Omits the secret, so that it cannot end up in a log. */
        @Override
        public String toString() {
            return "Secret[" + name + "]";
        }
    }

    /** @param credentials What the user created, and the tokens of the teams and namespaces in which the user lost a role. */
    public record RemainingCredentials(List<RemainingCredential> credentials) {}

    /**
     * A credential that keeps working although the caller that created it has lost its access.
     *
     * @param access A description for people to read.
     * @param revokePath The console page on which the credential can be revoked.
     * @param command The command that revokes it. Null for an account.
     */
    public record RemainingCredential(
            String name,
            String access,
            String createdBy,
            String revokePath,
            @Nullable String command) {}

    public record PasswordReset(
            @JsonUnwrapped Secret password, @JsonUnwrapped RemainingCredentials remaining) {}

    /**
     * @param revoked The credentials that this request revokes with the token.
     * @param remaining The credentials that keep working.
     * @param warnings What the token could have changed apart from those.
     * @param signedOutUser The OIDC user whose sessions and other tokens end with the token, if any.
     */
    public record RevokedToken(
            String id,
            List<RemainingCredential> revoked,
            List<RemainingCredential> remaining,
            List<String> warnings,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String signedOutUser) {}

    /**
     * @param teams The names of existing teams.
     * @param namespaces Required unless teams or all_namespaces is set.
     */
    public record NewRole(
            @Schema(ref = "Role") String role, List<String> teams, List<String> namespaces, boolean allNamespaces)
            implements Request {}

    public record NewAccess(@JsonUnwrapped NewRole first, List<NewRole> additionalRoles) implements Request {}

    public record NewAccount(String user, @JsonUnwrapped NewAccess access) implements Request {}

    /**
     * @param lifetime From 1d to 366d. The default is 90d.
     * @param renews The SHA-256 hash, in hexadecimal, of a token with this name and these roles. A new token is created
     *     only if that one is unknown, has expired, or is in the last tenth of its lifetime. The old token works until
     *     it expires. A revoked token is refused with {@code token_revoked}.
     */
    public record NewApiToken(
            String name,
            @JsonUnwrapped NewAccess access,
            @Schema(ref = "Duration") @Nullable String lifetime,
            @Nullable String renews)
            implements Request {}

    /**
     * @param owner The owner of a personal or team token, as in the list of tokens.
     * @param id The ID from a dry run. If another token has the name now, the request is refused.
     * @param keepCredentials Keeps the token's join tokens, operators and readers.
     * @param dryRun Returns the same lists and changes nothing.
     */
    public record TokenRevocation(
            @Nullable String owner, @Nullable String id, boolean keepCredentials, boolean dryRun) implements Request {}

    /** @param user The name in the list of OIDC users, such as oidc/4711. */
    public record SignOut(String user) implements Request {}
}
