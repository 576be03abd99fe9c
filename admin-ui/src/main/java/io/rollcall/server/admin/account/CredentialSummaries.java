package io.rollcall.server.admin.account;

import io.rollcall.admin.AccountTypes.RemainingCredential;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.EnrollmentLinks;
import io.rollcall.server.tenant.change.Creator;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.text.ShellWords;
import java.util.List;
import java.util.Objects;

/** Describes the credentials that keep working although the caller that created them has lost its access. */
final class CredentialSummaries {
    private CredentialSummaries() {}

    /** The API's route for a revocation is only for administrators of all namespaces, so others get no command. */
    static RemainingCredential of(ApiToken token, Viewer viewer) {
        String owner = token.owner().isGateway()
                ? ""
                : " --owner " + ShellWords.quote(token.owner().name());
        return new RemainingCredential(
                "API token " + token.qualifiedName(),
                token.access().describe(),
                token.createdBy().name(),
                RevokeTokenPage.path(token),
                viewer.access().canManageAccounts() ? "rollcall api-token revoke " + token.name() + owner : null);
    }

    static RemainingCredential of(Account account, Creator creator) {
        return new RemainingCredential(
                "Account " + account.name(),
                account.access().describe(),
                creator.name(),
                "/accounts/" + account.name(),
                null);
    }

    static RemainingCredential of(JoinTokenRecord token) {
        String namespace = token.namespace().name();
        return new RemainingCredential(
                "Join token " + token.id(),
                "enrolls " + token.options().describe() + " in " + namespace,
                token.createdBy().name(),
                EnrollmentLinks.revoke(token),
                "rollcall join-token revoke " + namespace + " " + token.id());
    }

    /** @param identities at least one identity; all have the same kind, namespace and creator */
    static RemainingCredential of(List<EnrolledIdentity> identities) {
        EnrolledIdentity first = identities.getFirst();
        String namespace = first.namespace().name();
        List<String> names =
                identities.stream().map(identity -> identity.name().toString()).toList();
        return new RemainingCredential(
                (names.size() == 1 ? "Identity " : "Identities ") + String.join(", ", names),
                first.name().kind().label() + " of " + namespace,
                Objects.requireNonNull(first.invitedBy()).name(),
                "/namespaces/" + namespace + "/revoke-nodes?node=" + String.join("&node=", names),
                "rollcall node revoke " + namespace + " " + String.join(" ", names));
    }
}
