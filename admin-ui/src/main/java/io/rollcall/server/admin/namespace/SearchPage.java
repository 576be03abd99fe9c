package io.rollcall.server.admin.namespace;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.node.Machines;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ApiEquivalent;
import io.rollcall.server.admin.web.Pages;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.Part;
import io.rollcall.server.admin.web.QueryString;
import io.rollcall.server.admin.web.View;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves {@code /search?q=…}, which lists the machines and namespaces that match a text, or all of the user's machines
 * if there is no text.
 *
 * <p>The following texts redirect to another page. A machine may have such a name too, so links to machines use {@code
 * /search?machine=…}, which never redirects.
 *
 * <ul>
 *   <li>A namespace's name, such as {@code alpha}, leads to that namespace.
 *   <li>{@code alpha/17} leads to node 17 of that namespace.
 *   <li>{@code alpha/gpu} leads to the namespace's node list, filtered by "gpu".
 * </ul>
 */
public record SearchPage(Pages pages) {
    private static final Pattern NODE = Pattern.compile("([a-z0-9-]+)\\s*[/ :]\\s*(.+)");

    public void register(RoutesConfig routes) {
        routes.get("/search", this::search);
    }

    private void search(Context ctx) {
        Parameters parameters = new Parameters(ctx);
        String machine = parameters.text("machine");
        String text = (machine.isEmpty() ? parameters.text("q") : machine).toLowerCase(Locale.ROOT);
        int page = parameters.number("page", 1, 1, Integer.MAX_VALUE);
        AdminFacade facade = Viewer.of(ctx).facade();
        Optional<String> target = machine.isEmpty() ? target(facade, text) : Optional.empty();
        if (target.isPresent()) {
            ctx.redirect(target.get(), HttpStatus.SEE_OTHER);
            return;
        }
        pages.renderLive(ctx, () -> view(facade, text, page));
    }

    private static View view(AdminFacade facade, String text, int page) {
        List<NamespaceSummary> summaries = facade.summaries();
        List<String> namespaces = summaries.stream()
                .map(NamespaceSummary::name)
                .filter(name -> !text.isEmpty() && name.contains(text))
                .toList();
        SearchModel model = new SearchModel(text, namespaces, Machines.matching(facade, text), page);
        ApiEquivalent api = new ApiEquivalent("/api/v1/namespaces" + new QueryString().with("machine", text));
        return View.ofAll(summaries, "Machines", "machines", api, new Part("page", "search.jte", model));
    }

    private static Optional<String> target(AdminFacade facade, String text) {
        if (facade.summary(text).isPresent()) {
            return Optional.of("/namespaces/" + text);
        }
        Matcher node = NODE.matcher(text);
        if (!node.matches() || facade.summary(node.group(1)).isEmpty()) {
            return Optional.empty();
        }
        String namespace = "/namespaces/" + node.group(1);
        return Optional.of(
                node.group(2).matches("[0-9]{1,10}")
                        ? namespace + "/nodes/" + node.group(2)
                        : namespace + new QueryString().with("text", node.group(2)));
    }
}
