package io.rollcall.server.admin.accounts;

import io.rollcall.server.admin.page.EnrollmentLinks;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.JoinTokenRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A credential that a user has issued, and that keeps working if the user's account is changed or removed.
 *
 * @param access what the credential permits
 * @param revokePath the page on which the credential can be revoked
 */
public record IssuedCredential(String name, String access, String revokePath) {
    /**
     * Returns the valid credentials that the user has issued, directly or through API tokens. That includes everything
     * from a removed API token, whose creator is no longer known. Nodes are omitted, because a single join token can
     * enroll a whole cluster. Each credential precedes the API token that issued it.
     */
    static List<IssuedCredential> of(String user, List<ApiToken> apiTokens, AdminFacade gateway, Instant now) {
        Map<String, String> creators = new HashMap<>();
        apiTokens.forEach(token -> creators.put(token.userName(), token.createdBy()));
        List<IssuedCredential> all = new ArrayList<>();
        for (NamespaceSummary namespace : gateway.namespaces()) {
            gateway.enrollment().joinTokens(namespace.name()).stream()
                    .filter(token -> mayBe(user, token.createdBy(), creators))
                    .filter(token -> token.state(now) == JoinTokenRecord.State.USABLE)
                    .forEach(token -> all.add(of(token)));
            gateway.enrollment().identities(namespace.name()).stream()
                    .filter(identity -> identity.name().nodeId().isEmpty()
                            && mayBe(user, String.valueOf(identity.invitedBy()), creators))
                    .filter(identity -> identity.state(now) == EnrolledIdentity.State.ENROLLED)
                    .forEach(identity -> all.add(of(identity)));
        }
        apiTokens.stream()
                .filter(token -> !token.isExpired(now) && mayBe(user, token.createdBy(), creators))
                .sorted(Comparator.comparing(ApiToken::createdAt).reversed())
                .forEach(token -> all.add(of(token)));
        return all;
    }

    /** Follows the issuer back through the creators of API tokens. A name that was reused can form a cycle. */
    private static boolean mayBe(String user, String issuer, Map<String, String> creators) {
        Set<String> visited = new HashSet<>();
        String origin = issuer;
        while (visited.add(origin)) {
            origin = creators.getOrDefault(origin, origin);
        }
        return origin.equals(user) || origin.startsWith(ApiToken.USER_PREFIX);
    }

    private static IssuedCredential of(ApiToken token) {
        return new IssuedCredential("API token " + token.name(), token.access().describe(), "/api-tokens");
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
