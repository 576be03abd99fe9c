package io.rollcall.server.admin.account;

import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.javalin.http.NotFoundResponse;
import io.rollcall.admin.AccountTypes.RemainingCredential;
import io.rollcall.server.admin.AccountChange;
import io.rollcall.server.admin.CallerNames;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.jointoken.JoinTokenOperations;
import io.rollcall.server.admin.node.IdentityFacade;
import io.rollcall.server.admin.viewer.Actor;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.change.Creator;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Revokes an API token, and the usable join tokens, operators and readers that it has created (I2). It only lists the
 * token's other {@link Creations}, because nodes may be a running database, and people may use the accounts.
 */
public record TokenRevoker(ApiTokens tokens, Creations creations, OidcUsers oidcUsers, AuditedActions actions) {
    /**
     * The result of a revocation, or of its preview.
     *
     * @param id the token's ID
     * @param revoked the credentials that are revoked with the token
     * @param remaining the credentials that keep working
     * @param signedOutUser the OIDC user whose sessions and other tokens end with the token, or null
     */
    public record Outcome(
            String id,
            List<RemainingCredential> revoked,
            List<RemainingCredential> remaining,
            @Nullable String signedOutUser) {}

    /**
     * Returns the newest token with the given owner and name, even if it has ended. Responds with 404 if there is
     * none, or if the user may not manage it.
     *
     * @param owner the {@linkplain TokenOwner#name name of the token's owner}, or an empty string for the gateway
     */
    public ApiTokens.Listed find(Context ctx, String owner, String name) {
        if (owner.isEmpty()) {
            actions.requireAccountManager(ctx);
        }
        Viewer viewer = Viewer.of(ctx);
        return tokens
                .stored(token -> token.owner().name().equals(owner)
                        && token.name().equals(name)
                        && token.owner().isManagedBy(viewer))
                .stream()
                .findFirst()
                .orElseThrow(() -> new NotFoundResponse(
                        "No API token has this name and owner. For a personal or team token, also give its owner."));
    }

    /** Returns what {@link #revoke} would do now. */
    public Outcome preview(Viewer viewer, ApiToken token, boolean keepsCredentials) {
        Predicate<Creator> isToken = keepsCredentials ? _ -> false : sameToken(token);
        List<RemainingCredential> revoked = Stream.concat(
                        joinTokens(viewer, isToken).stream().map(CredentialSummaries::of),
                        operatorsAndReaders(viewer, isToken).stream()
                                .map(identity -> CredentialSummaries.of(List.of(identity))))
                .toList();
        List<RemainingCredential> remaining = new ArrayList<>(creations.of(viewer, token));
        remaining.removeAll(Set.copyOf(revoked));
        return new Outcome(token.id(), revoked, remaining, userToSignOut(viewer, token));
    }

    /** An OIDC user could create a new token from an open session, and has no account that could be removed. */
    private static @Nullable String userToSignOut(Viewer viewer, ApiToken token) {
        TokenOwner owner = token.owner();
        return owner.type() == TokenOwner.Type.OIDC_USER && !owner.name().equals(CallerNames.principal(viewer.name()))
                ? owner.name()
                : null;
    }

    /**
     * Revokes the token, and then what it has created. If a step fails, the request can be repeated.
     *
     * <p>Each step ends the source of the next step's credentials, and then waits for the writes of other gateways.
     * Nothing can therefore appear after it has been looked for.
     */
    public Outcome revoke(Context ctx, ApiTokens.Listed found, boolean keepsCredentials) throws ChangeRefusedException {
        Viewer viewer = Viewer.of(ctx);
        ApiToken token = found.token();
        Administrator by = viewer.administrator();
        String details = token.qualifiedName() + (keepsCredentials ? ", keeping its credentials" : "");
        actions.execute(
                ctx, TokenOperations.action(ctx, AccountChange.REVOKE_API_TOKEN, "revoke-own-token", details), () -> {
                    tokens.revoke(found, by);
                    return token;
                });
        String signedOutUser = userToSignOut(viewer, token);
        if (signedOutUser != null) {
            try {
                oidcUsers.signOut(ctx, signedOutUser);
            } catch (HttpResponseException e) {
                throw incomplete("its owner could not be signed out (" + e.getMessage() + ")");
            }
        }

        // A token that revokes itself has just invalidated its own write conditions, which held a moment ago.
        Actor actor = new Actor(
                by.name().equals(token.userName()) ? by.withConditions(List.of()) : by,
                ctx.req().getRemoteAddr());
        String reason = "the API token " + token.qualifiedName() + ", which created it, was revoked";
        List<RemainingCredential> revoked = new ArrayList<>();
        requireCaughtUp(viewer);
        Predicate<Creator> isToken = keepsCredentials ? _ -> false : sameToken(token);
        for (JoinTokenRecord joinToken : joinTokens(viewer, isToken)) {
            followUp(ctx, actor, JoinTokenOperations.revoke(joinToken), reason);
            revoked.add(CredentialSummaries.of(joinToken));
        }
        requireCaughtUp(viewer);
        for (EnrolledIdentity identity : operatorsAndReaders(viewer, isToken)) {
            followUp(ctx, actor, revocation(identity), reason);
            revoked.add(CredentialSummaries.of(List.of(identity)));
        }
        return new Outcome(token.id(), revoked, creations.of(viewer.refreshed(), token), signedOutUser);
    }

    /** Matches the token, and its predecessor if that one is revoked with it before it has expired. */
    private Predicate<Creator> sameToken(ApiToken token) {
        Instant revokedAt = token.revocation() == null
                ? creations.clock().instant()
                : token.revocation().at();
        Set<String> ids = new HashSet<>(Set.of(token.id()));
        tokens.stored(other -> other.userName().equals(token.userName()) && !other.isExpired(revokedAt))
                .forEach(other -> ids.add(other.token().id()));
        return creator -> ids.contains(creator.tokenId()) && token.hasSameOwnerAs(creator);
    }

    private List<JoinTokenRecord> joinTokens(Viewer viewer, Predicate<Creator> isToken) {
        return creations
                .joinTokens(viewer)
                .filter(token -> isToken.test(token.createdBy())
                        && viewer.access()
                                .allows(Role.ADMINISTRATOR, token.namespace().name()))
                .toList();
    }

    private List<EnrolledIdentity> operatorsAndReaders(Viewer viewer, Predicate<Creator> isToken) {
        return creations
                .identities(viewer)
                .filter(identity -> identity.name().nodeId().isEmpty() && isToken.test(identity.invitedBy()))
                .filter(identity -> viewer.access()
                        .allows(Role.ADMINISTRATOR, identity.namespace().name()))
                .toList();
    }

    private static Operation<?> revocation(EnrolledIdentity identity) {
        String namespace = identity.namespace().name();
        return new Operation<>(
                new UserAction("revoke-node", namespace, identity.name() + " of " + namespace),
                Role.ADMINISTRATOR,
                namespace,
                (gateway, actor, reason) -> new IdentityFacade(gateway).revoke(actor, identity, reason));
    }

    private void followUp(Context ctx, Actor actor, Operation<?> revocation, String reason)
            throws ChangeRefusedException {
        try {
            actions.followUp(ctx, actor, revocation, reason);
        } catch (ChangeRefusedException | HttpResponseException e) {
            // Another request may have revoked the credential first, which is as good.
            if (!(e instanceof ChangeRefusedException refusal
                    && refusal.reason().equals("already_revoked"))) {
                throw incomplete(revocation.action().details() + " could not be revoked (" + e.getMessage() + ")");
            }
        }
    }

    private static void requireCaughtUp(Viewer viewer) throws ChangeRefusedException {
        if (!viewer.facade().catchUp()) {
            throw incomplete("this gateway may not know everything that the token has created");
        }
    }

    private static ChangeRefusedException incomplete(String cause) {
        return ChangeRefusedException.withMessage(
                "partially_applied", "The token is revoked, but " + cause + ". Repeat the request.");
    }
}
