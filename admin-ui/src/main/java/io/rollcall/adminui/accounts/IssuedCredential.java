package io.rollcall.adminui.accounts;

import io.rollcall.adminui.ConsoleBackend;
import io.rollcall.adminui.ConsoleBackend.NamespaceSummary;
import io.rollcall.adminui.page.EnrollmentLinks;
import io.rollcall.records.EnrolledIdentity;
import io.rollcall.records.JoinTokenRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A credential that a user has issued, and that keeps working if the user's account is changed or removed.
 *
 * @param access what the credential permits
 * @param revokePath the page on which the credential can be revoked
 */
public record IssuedCredential(String name, String access, String revokePath) {
    /**
     * Returns the valid credentials that the user has issued, directly or through API tokens. Nodes are omitted,
     * because a single join token can enroll a whole cluster. Each credential precedes the API token that issued it,
     * because the removal of that token hides the connection to the user.
     */
    static List<IssuedCredential> of(String user, List<ApiToken> apiTokens, ConsoleBackend gateway, Instant now) {
        List<IssuedCredential> validApiTokens = new ArrayList<>();
        List<String> issuers = new ArrayList<>(List.of(user));
        for (int i = 0; i < issuers.size(); i++) {
            for (ApiToken token : apiTokens) {
                if (token.createdBy().equals(issuers.get(i)) && !issuers.contains(token.userName())) {
                    issuers.add(token.userName());
                    if (!token.isExpired(now)) {
                        validApiTokens.add(0, of(token));
                    }
                }
            }
        }
        List<IssuedCredential> all = new ArrayList<>();
        for (NamespaceSummary namespace : gateway.namespaces()) {
            gateway.enrollment().joinTokens(namespace.name()).stream()
                    .filter(token -> issuers.contains(token.createdBy()))
                    .filter(token -> token.state(now) == JoinTokenRecord.State.USABLE)
                    .forEach(token -> all.add(of(token)));
            gateway.enrollment().identities(namespace.name()).stream()
                    .filter(identity -> identity.name().nodeId().isEmpty() && issuers.contains(identity.invitedBy()))
                    .filter(identity -> identity.state(now) == EnrolledIdentity.State.ENROLLED)
                    .forEach(identity -> all.add(of(identity)));
        }
        all.addAll(validApiTokens);
        return all;
    }

    private static IssuedCredential of(ApiToken token) {
        return new IssuedCredential("API token " + token.name(), token.access().describe(), "/tokens");
    }

    private static IssuedCredential of(JoinTokenRecord token) {
        String access = "enrolls " + token.options().describe() + " in "
                + token.namespace().name();
        return new IssuedCredential("Join token " + token.id(), access, EnrollmentLinks.revoke(token));
    }

    private static IssuedCredential of(EnrolledIdentity identity) {
        String access =
                identity.name().kind().label() + " of " + identity.namespace().name();
        return new IssuedCredential("Identity " + identity.name(), access, EnrollmentLinks.revoke(identity));
    }
}
