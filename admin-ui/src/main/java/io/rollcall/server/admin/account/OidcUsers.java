package io.rollcall.server.admin.account;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import io.rollcall.admin.AccountTypes.OidcUser;
import io.rollcall.admin.AccountTypes.RemainingCredential;
import io.rollcall.server.admin.AccountChange;
import io.rollcall.server.admin.CallerNames;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.tenant.change.Creator;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Lists the OIDC users that still have some access, and signs them out. Such a user has no account, and the provider
 * does not tell the gateway when it removes one. A route must call {@link AuditedActions#requireAccountManager} first.
 *
 * <p>Signing out can miss a session that began at another gateway while the store was unwritable, so check the list
 * again after such an outage.
 */
public record OidcUsers(SignIns signIns, Creations creations, AuditedActions actions) {
    /**
     * Returns the users with a session or a personal token, or from whom a usable credential comes, ordered by name.
     */
    public List<OidcUser> list(Viewer viewer) {
        SortedMap<String, String> names = new TreeMap<>();
        creations
                .creators(viewer)
                .filter(creator -> creator.userDisplayName() != null)
                .forEach(creator -> names.put(creator.user(), creator.userDisplayName()));
        List<TokenOwner> owners = personalTokens(_ -> true).stream()
                .map(listed -> listed.token().owner())
                .toList();
        owners.forEach(owner -> names.put(owner.name(), owner.displayName()));
        Multiset<String> tokens = HashMultiset.create(Lists.transform(owners, TokenOwner::name));
        Map<String, String> signedIn = signIns.oidcUsers();
        names.putAll(signedIn);
        return names.entrySet().stream()
                .map(name -> new OidcUser(
                        name.getKey(),
                        name.getValue(),
                        signedIn.containsKey(name.getKey()),
                        tokens.count(name.getKey())))
                .toList();
    }

    /**
     * Ends the user's sessions and personal tokens, and returns the credentials that keep working. The user can sign in
     * again for as long as the provider allows it. Also succeeds if the user has nothing left.
     */
    public List<RemainingCredential> signOut(Context ctx, String user) {
        if (!user.matches("oidc/[!-~&&[^#]]{1,2000}")) {
            throw new BadRequestResponse("user: invalid value (expected: the name of an OIDC user, such as oidc/4711)");
        }
        Viewer viewer = Viewer.of(ctx);
        // A user who signs out itself invalidates its own write conditions with the first step.
        boolean isSelf = user.equals(CallerNames.principal(viewer.name()));
        List<Change> conditions = isSelf ? List.of() : viewer.administrator().conditions();
        String label = list(viewer).stream()
                .filter(entry -> entry.user().equals(user))
                .map(entry -> Creator.label(user, entry.displayName()))
                .findAny()
                .orElse(user);
        actions.execute(ctx, AccountChange.SIGN_OUT_USER.action(label), () -> {
            // A session or a token that another gateway has just created must not be missed. The sessions go first,
            // because a token can be created only from a session.
            requireCaughtUp(viewer);
            signIns.endAllOf(user, conditions);
            requireCaughtUp(viewer);
            for (ApiTokens.Listed token : personalTokens(user::equals)) {
                creations.tokens().remove(token.key(), conditions);
            }
            requireCaughtUp(viewer);
            return user;
        });
        return creations.of(viewer, user);
    }

    private static void requireCaughtUp(Viewer viewer) throws IOException {
        if (!viewer.facade().catchUp()) {
            throw new IOException("this gateway may have missed a session or a token");
        }
    }

    private List<ApiTokens.Listed> personalTokens(Predicate<String> ofUser) {
        return creations
                .tokens()
                .list(token -> token.owner().type() == TokenOwner.Type.OIDC_USER
                        && ofUser.test(token.owner().name()));
    }
}
