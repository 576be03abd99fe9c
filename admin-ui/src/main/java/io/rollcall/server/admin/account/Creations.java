package io.rollcall.server.admin.account;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import io.rollcall.admin.AccountTypes.RemainingCredential;
import io.rollcall.server.admin.jointoken.JoinTokenFacade;
import io.rollcall.server.admin.node.IdentityFacade;
import io.rollcall.server.admin.node.NodeActions;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.tenant.change.Creator;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the usable credentials that a caller has created, which outlast that caller's own access (I2). Every way to
 * lose access uses this class:
 *
 * <pre>
 *   an API token is revoked               {@link TokenRevoker} revokes some of them, and lists the others
 *   an account is removed, loses a role
 *     or gets a new password              they are listed
 *   an OIDC user is signed out            they are listed
 *   a token expires or is replaced        nothing happens, but the token can still be revoked
 *   a team or a namespace is deleted      nothing remains, because its credentials are deleted with it
 * </pre>
 *
 * <p>A list includes what was created indirectly, through an API token that the caller has created. It has only what
 * the viewer may see. It omits personal tokens, because they end with their owner's access. Never blocks. Thread-safe.
 *
 * <p>A list lacks the Kubernetes rules and external CAs that an administrator has set, which only the audit log shows.
 */
public record Creations(Accounts accounts, ApiTokens tokens, Clock clock) {

    /** Returns what a user has created, without the creations of a removed account of the same name. */
    public List<RemainingCredential> of(Viewer viewer, String user) {
        String id = accounts.find(user).map(Account::id).orElse(null);
        return list(viewer, creator -> creator.comesFromUser(user, id), RoleBindings.NONE);
    }

    /**
     * Returns what any token with this token's owner and name has created. A thief of the token knows the passwords
     * that it has set, so the result also has what those accounts have created.
     */
    List<RemainingCredential> of(Viewer viewer, ApiToken token) {
        return list(
                viewer,
                creator -> creator.mayComeFrom(token.userName()) && token.hasSameOwnerAs(creator),
                RoleBindings.NONE);
    }

    /**
     * Returns what an account's user may still hold after the account is reduced to the {@code remaining} roles. The
     * result is empty if the account loses none. Besides the user's own creations, it has the API tokens and join
     * tokens of the teams and namespaces in which the user loses a role, because the user may have received them from a
     * colleague. Likewise, it has the operators and readers from a team's token.
     */
    List<RemainingCredential> leftBy(Viewer viewer, Account account, RoleBindings remaining) {
        RoleBindings lost =
                viewer.facade().resolve(account.access()).minus(viewer.facade().resolve(remaining));
        if (lost.equals(RoleBindings.NONE) && !remaining.equals(RoleBindings.NONE)) {
            return List.of();
        }
        return list(viewer, creator -> creator.comesFromUser(account.name(), account.id()), lost);
    }

    /** Returns the creators of all usable credentials. */
    Stream<Creator> creators(Viewer viewer) {
        return Streams.concat(
                joinTokens(viewer).map(JoinTokenRecord::createdBy),
                identities(viewer).map(EnrolledIdentity::invitedBy),
                apiTokens(viewer).map(ApiToken::createdBy),
                accounts(viewer).flatMap(Account::creators));
    }

    /**
     * Lists each credential before the API token or account that created it.
     *
     * @param shared the roles whose tokens are listed whoever created them
     */
    private List<RemainingCredential> list(Viewer viewer, Predicate<Creator> isSuspect, RoleBindings shared) {
        List<RemainingCredential> all = new ArrayList<>();
        joinTokens(viewer)
                .filter(token -> isSuspect.test(token.createdBy())
                        || shared.canView(token.namespace().name()))
                .forEach(token -> all.add(CredentialSummaries.of(token)));
        identities(viewer)
                .filter(identity -> isSuspect.test(identity.invitedBy()) || isSharedByATeam(identity, shared))
                .collect(Collectors.groupingBy(Creations::group, LinkedHashMap::new, Collectors.toList()))
                .values()
                .forEach(group -> Lists.partition(group, NodeActions.MAX_NODES)
                        .forEach(part -> all.add(CredentialSummaries.of(part))));
        apiTokens(viewer)
                .filter(token -> isSuspect.test(token.createdBy())
                        || overlaps(shared, viewer.facade().resolve(token.access())))
                .sorted(Comparator.comparing(ApiToken::createdAt).reversed())
                .map(token -> CredentialSummaries.of(token, viewer))
                .distinct()
                .forEach(all::add);
        accounts(viewer)
                .forEach(account -> account.creators()
                        .filter(isSuspect)
                        .findFirst()
                        .ifPresent(creator -> all.add(CredentialSummaries.of(account, creator))));
        return all;
    }

    /** One join token can enroll a whole cluster, so its nodes share one entry of a list. */
    private static Object group(EnrolledIdentity identity) {
        return identity.name().nodeId().isEmpty()
                ? identity
                : List.of(
                        identity.namespace(),
                        Objects.requireNonNull(identity.invitedBy()).name());
    }

    private static boolean isSharedByATeam(EnrolledIdentity identity, RoleBindings shared) {
        return identity.name().nodeId().isEmpty()
                && shared.canView(identity.namespace().name())
                && Objects.requireNonNull(identity.invitedBy()).name().startsWith(TokenOwner.TEAM_PREFIX);
    }

    private static boolean overlaps(RoleBindings shared, RoleBindings token) {
        return shared.canViewAll()
                || !Collections.disjoint(token.teams().keySet(), shared.teams().keySet())
                || token.namespaces().keySet().stream().anyMatch(shared::hasRoleIn);
    }

    Stream<JoinTokenRecord> joinTokens(Viewer viewer) {
        return new JoinTokenFacade(viewer.facade()).usable(clock.instant());
    }

    /** Returns the enrolled identities, apart from pods, which no caller has invited. */
    Stream<EnrolledIdentity> identities(Viewer viewer) {
        return new IdentityFacade(viewer.facade())
                .enrolled(clock.instant())
                .filter(identity -> identity.invitedBy() != null);
    }

    private Stream<ApiToken> apiTokens(Viewer viewer) {
        return tokens
                .stored(token -> !token.owner().isPerson()
                        && token.owner().isManagedBy(viewer)
                        && token.isValid(clock.instant()))
                .stream()
                .map(ApiTokens.Listed::token);
    }

    private Stream<Account> accounts(Viewer viewer) {
        return viewer.access().canManageAccounts() ? accounts.all().stream() : Stream.empty();
    }
}
