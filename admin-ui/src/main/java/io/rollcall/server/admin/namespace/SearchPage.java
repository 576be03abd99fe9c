package io.rollcall.server.admin.namespace;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.QueryString;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves {@code /search?q=…} by redirecting to the page that best matches the search text:
 *
 * <ul>
 *   <li>A namespace's name, such as {@code alpha}, leads to that namespace.
 *   <li>{@code alpha/17} leads to node 17 of that namespace.
 *   <li>{@code alpha/gpu} leads to the namespace's node list, filtered by "gpu".
 *   <li>The name of a machine that is in only one namespace leads to that namespace's node list, filtered by the name.
 *   <li>Any other text leads to the namespace list, filtered by that text. For a machine's name, this list shows all
 *       namespaces in which the machine has a node.
 * </ul>
 */
public final class SearchPage {
    private static final Pattern NODE = Pattern.compile("([a-z0-9-]+)\\s*[/ :]\\s*(.+)");

    public void register(RoutesConfig routes) {
        routes.get("/search", ctx -> ctx.redirect(target(ctx), HttpStatus.SEE_OTHER));
    }

    private static String target(Context ctx) {
        String text = ctx.queryParamAsClass("q", String.class)
                .getOrDefault("")
                .strip()
                .toLowerCase(Locale.ROOT);
        AdminFacade facade = Viewer.of(ctx).facade();
        if (facade.summary(text).isPresent()) {
            return "/namespaces/" + text;
        }
        Matcher node = NODE.matcher(text);
        if (node.matches() && facade.summary(node.group(1)).isPresent()) {
            return node.group(2).matches("[0-9]{1,10}")
                    ? "/namespaces/" + node.group(1) + "/nodes/" + node.group(2)
                    : nodeList(node.group(1), node.group(2));
        }
        Set<String> namespaces = facade.nodes().namespacesOfMachine(text);
        return namespaces.size() == 1
                ? nodeList(namespaces.iterator().next(), text)
                : "/namespaces?text=" + URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    static String nodeList(String namespace, String text) {
        return "/namespaces/" + namespace + new QueryString().with("text", text);
    }
}
