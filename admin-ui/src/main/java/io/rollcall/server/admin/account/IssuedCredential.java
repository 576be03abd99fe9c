package io.rollcall.server.admin.account;

import io.rollcall.server.admin.CallerNames;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.web.EnrollmentLinks;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A credential that a user may hold, and that keeps working if the user's account is changed or removed.
 *
 * @param access what the credential permits
 * @param revokePath the page on which the credential can be revoked
 */
public record IssuedCredential(String name, String access, String createdBy, String revokePath) {
    /**
     * Returns the valid credentials that a user may still hold after losing roles, so that an administrator can revoke
     * them. The list contains:
     *
     * <ul>
     *   <li>The credentials that the user has issued, directly or through an API token.
     *   <li>The credentials that were issued through an API token that no longer exists. That token's creator is
     *       unknown, and may have been this user.
     *   <li>The API tokens and join tokens of the teams and namespaces in which the user loses a role, because the user
     *       may have received them from a colleague.
     * </ul>
     *
     * <p>The credentials of nodes are omitted, because they could be very numerous: a single join token can enroll a
     * whole cluster. Personal tokens are omitted, because they lose their roles together with the account. If an API
     * token has issued a credential, the list has that credential before the token.
     *
     * @param remaining the roles that the account keeps; if it loses none, the result is empty
     */
    static List<IssuedCredential> of(
            Account account, RoleBindings remaining, List<ApiToken> apiTokens, AdminFacade gateway, Instant now) {
        String user = account.name();
        RoleBindings lost = gateway.resolve(account.access()).minus(gateway.resolve(remaining));
        if (lost.equals(RoleBindings.NONE) && !remaining.equals(RoleBindings.NONE)) {
            return List.of();
        }
        Map<String, String> creators = new HashMap<>();
        apiTokens.forEach(token -> creators.put(token.userName(), token.createdBy()));
        List<IssuedCredential> all = new ArrayList<>();
        for (NamespaceSummary namespace : gateway.summaries()) {
            gateway.joinTokens().all(namespace.name()).stream()
                    .filter(token -> lost.canView(namespace.name()) || mayBe(user, token.createdBy(), creators))
                    .filter(token -> token.state(now) == JoinTokenRecord.State.USABLE)
                    .forEach(token -> all.add(of(token)));
            gateway.identities().all(namespace.name()).stream()
                    .filter(identity -> identity.name().nodeId().isEmpty())
                    .filter(identity -> mayBe(user, String.valueOf(identity.invitedBy()), creators)
                            || (lost.canView(namespace.name()) && isTeamToken(identity.invitedBy())))
                    .filter(identity -> identity.state(now) == EnrolledIdentity.State.ENROLLED)
                    .forEach(identity -> all.add(of(identity)));
        }
        apiTokens.stream()
                .filter(token -> !token.isExpired(now) && !token.owner().isPerson())
                .filter(token ->
                        mayBe(user, token.createdBy(), creators) || overlaps(lost, gateway.resolve(token.access())))
                .sorted(Comparator.comparing(ApiToken::createdAt).reversed())
                .forEach(token -> all.add(of(token)));
        return all;
    }

    /**
     * Returns whether a credential was issued with a team's API token, which any member of the team may have used. This
     * method examines only the issuer's name instead of looking up the token, which may have been revoked or replaced
     * since.
     */
    private static boolean isTeamToken(@Nullable String issuer) {
        return issuer != null && issuer.startsWith(TokenOwner.TEAM_PREFIX);
    }

    private static boolean overlaps(RoleBindings lost, RoleBindings token) {
        return lost.canViewAll()
                || !Collections.disjoint(token.teams().keySet(), lost.teams().keySet())
                || token.namespaces().keySet().stream().anyMatch(lost::hasRoleIn);
    }

    /**
     * Returns whether the user may have issued a credential, directly or through API tokens. If the issuer is an API
     * token, this method looks up who created that token, and repeats the step if that is another token. It stops at a
     * name that it has already visited, because the lookups can form a cycle if a token's name was reused.
     *
     * <p>The search can end at a token instead of a person, for example because that token no longer exists. If no user
     * or team owns that token, its name does not show who was behind it. That may have been this user, so the result is
     * true.
     */
    private static boolean mayBe(String user, String issuer, Map<String, String> creators) {
        Set<String> visited = new HashSet<>();
        String origin = issuer;
        while (visited.add(origin)) {
            origin = creators.getOrDefault(origin, origin);
        }
        return CallerNames.principal(origin).equals(user) || origin.startsWith(ApiToken.USER_PREFIX);
    }

    private static IssuedCredential of(ApiToken token) {
        return new IssuedCredential(
                "API token " + token.qualifiedName(), token.access().describe(), token.createdBy(), TokensPage.PATH);
    }

    private static IssuedCredential of(JoinTokenRecord token) {
        String access = "enrolls " + token.options().describe() + " in "
                + token.namespace().name();
        return new IssuedCredential(
                "Join token " + token.id(), access, token.createdBy(), EnrollmentLinks.revoke(token));
    }

    private static IssuedCredential of(EnrolledIdentity identity) {
        String access =
                identity.name().kind().label() + " of " + identity.namespace().name();
        return new IssuedCredential(
                "Identity " + identity.name(),
                access,
                String.valueOf(identity.invitedBy()),
                EnrollmentLinks.revoke(identity));
    }
}
