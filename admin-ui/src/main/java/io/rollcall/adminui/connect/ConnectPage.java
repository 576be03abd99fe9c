package io.rollcall.adminui.connect;

import io.javalin.config.RoutesConfig;
import io.rollcall.adminui.ConsoleBackend;
import io.rollcall.adminui.ConsoleBackend.NamespaceSummary;
import io.rollcall.adminui.page.Pages;
import io.rollcall.adminui.page.Parameters;
import io.rollcall.adminui.page.View;
import io.rollcall.adminui.viewer.Viewer;
import java.time.Clock;
import java.util.List;

/**
 * Serves {@code /connect}. The page shows the commands that start a new node, and then tracks the node's progress as it
 * joins.
 */
public final class ConnectPage {
    private final Pages pages;
    private final Clock clock;

    public ConnectPage(Pages pages, Clock clock) {
        this.pages = pages;
        this.clock = clock;
    }

    public void register(RoutesConfig routes) {
        routes.get("/connect", ctx -> {
            Parameters parameters = new Parameters(ctx);
            String namespace = parameters.text("namespace");
            int node = parameters.number("node", 1, 0, Integer.MAX_VALUE);
            Language language = parameters.enumValue("language", Language.class).orElse(Language.SHELL);
            pages.renderLive(ctx, () -> view(Viewer.of(ctx).backend(), namespace, node, language));
        });
    }

    private View view(ConsoleBackend backend, String requestedNamespace, int node, Language language) {
        List<NamespaceSummary> summaries = backend.namespaces();
        List<String> namespaces = summaries.stream().map(NamespaceSummary::name).toList();
        JoinProgress progress = namespaces.isEmpty() && requestedNamespace.isEmpty()
                ? new JoinProgress("", node, List.of())
                : JoinProgress.of(
                                backend,
                                requestedNamespace.isEmpty() ? namespaces.get(0) : requestedNamespace,
                                node,
                                clock.instant())
                        .orElseThrow(Viewer::noSuchNamespace);
        ConnectModel model = new ConnectModel(namespaces, progress, language, backend.gateway(), clock.instant());
        return new View(
                "Connect a node",
                "connect",
                "/api/v1/events",
                View.revision(summaries),
                model.api(),
                "connect.jte",
                model);
    }
}
