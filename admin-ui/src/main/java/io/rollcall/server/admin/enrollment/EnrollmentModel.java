package io.rollcall.server.admin.enrollment;

import io.rollcall.join.JoinToken;
import io.rollcall.server.admin.page.EnrollmentLinks;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.state.Authority;
import io.rollcall.server.tenant.state.JoinTokenRecord;
import io.rollcall.server.tenant.state.ManagedNamespace;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The model of the Enrollment page.
 *
 * @param podToken the join token for pods, which has no secret, or empty if there is no Kubernetes rule
 * @param tokens all join tokens, newest first
 * @param access the signed-in user's roles
 * @param now the time of rendering
 */
public record EnrollmentModel(
        ManagedNamespace namespace,
        Optional<JoinToken> podToken,
        List<JoinTokenRecord> tokens,
        IdentitySelection identities,
        RoleBindings access,
        Instant now) {
    private static final int MAX_TOKENS = 10;

    public String name() {
        return namespace.name();
    }

    public String url(EnrollmentQuery query) {
        return EnrollmentLinks.page(name()) + query.queryString();
    }

    public boolean mayAdminister() {
        return access.allows(Role.ADMINISTRATOR, name());
    }

    public boolean mayConfigure() {
        return access.allows(Role.ADMINISTRATOR, NamespaceName.GATEWAY);
    }

    public boolean isRotating() {
        return namespace.isRotating(now);
    }

    /** Returns what happens next to a trusted CA, in the order in which it happens. */
    public List<ScheduledStep> schedule(Authority ca) {
        List<ScheduledStep> steps = new ArrayList<>();
        if (ca.signsFrom().isAfter(now)) {
            steps.add(new ScheduledStep("Starts to issue credentials at the latest", ca.signsFrom()));
        } else if (ca.equals(namespace.signing(now))) {
            steps.add(new ScheduledStep("Started to issue credentials", ca.signsFrom()));
        }
        if (ca.retiresAt() != null) {
            steps.add(new ScheduledStep("Retires at the latest", ca.retiresAt()));
        }
        return steps;
    }

    public record ScheduledStep(String label, Instant time) {}

    /** Returns the tokens to list. Usable tokens come first, because only they can still do harm. */
    public List<JoinTokenRecord> listedTokens() {
        return tokens.stream()
                .sorted(Comparator.comparing(token -> !isUsable(token)))
                .limit(identities.query().showsAllTokens() ? tokens.size() : MAX_TOKENS)
                .toList();
    }

    public boolean isUsable(JoinTokenRecord token) {
        return token.state(now) == JoinTokenRecord.State.USABLE;
    }

    public Optional<String> podCommand() {
        return podToken.map(
                token -> "rollcall enroll " + token.format() + " --credentials DIR --kubernetes-token FILE --keep");
    }
}
