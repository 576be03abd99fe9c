package io.rollcall.server.admin.jointoken;

import io.javalin.config.RoutesConfig;
import io.rollcall.protocol.JoinToken;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ApiEquivalent;
import io.rollcall.server.admin.web.EnrollmentLinks;
import io.rollcall.server.admin.web.NamespaceTabs;
import io.rollcall.server.admin.web.Pages;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.Part;
import io.rollcall.server.admin.web.View;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Serves {@code /namespaces/{name}/join-tokens}, which exists only for a managed namespace. */
public record JoinTokensPage(Pages pages, Clock clock) {

    private static final int MAX_ROWS = 100;

    /**
     * The model of the list of join tokens.
     *
     * @param tokens the tokens that match the search text, up to the page's maximum number of rows. Tokens that can
     *     still enroll a node come first, because only they can do harm if they leak.
     * @param found the total number of matching tokens
     * @param podToken the join token with which Kubernetes pods enroll, or empty if the namespace has no Kubernetes
     *     rule. It contains no secret, because a pod proves its identity with its Kubernetes token.
     */
    public record Model(
            String name,
            String text,
            List<JoinTokenRecord> tokens,
            int found,
            Optional<JoinToken> podToken,
            String podAudience,
            boolean mayAdminister,
            Instant now) {}

    public void register(RoutesConfig routes) {
        routes.get("/namespaces/{name}/join-tokens", ctx -> {
            String text = new Parameters(ctx).text("text");
            pages.renderLive(ctx, () -> view(Viewer.of(ctx), ctx.pathParam("name"), text));
        });
    }

    private View view(Viewer viewer, String name, String text) {
        NamespaceSummary summary = viewer.summary(viewer.managedNamespace(name).name());
        JoinTokenFacade tokens = new JoinTokenFacade(viewer.facade());
        Instant now = clock.instant();
        List<JoinTokenRecord> found = tokens.all(name).stream()
                .filter(token -> searchText(token).contains(text.toLowerCase(Locale.ROOT)))
                .sorted(Comparator.comparing(token -> token.state(now) != JoinTokenRecord.State.USABLE))
                .toList();
        Model model = new Model(
                name,
                text,
                found.stream().limit(MAX_ROWS).toList(),
                found.size(),
                tokens.kubernetesJoinToken(name),
                tokens.kubernetesAudience(name),
                viewer.access().allows(Role.ADMINISTRATOR, name),
                now);
        ApiEquivalent api =
                new ApiEquivalent("/api/v1" + EnrollmentLinks.tokens(name), "rollcall join-token list " + name);
        return NamespaceTabs.view(
                viewer, summary, "Join tokens", api, new Part("page", "enrollment/tokens.jte", model));
    }

    private static String searchText(JoinTokenRecord token) {
        JoinTokenOptions options = token.options();
        return String.join(
                        " ",
                        token.id(),
                        options.description(),
                        options.describe(),
                        token.createdBy().label())
                .toLowerCase(Locale.ROOT);
    }
}
