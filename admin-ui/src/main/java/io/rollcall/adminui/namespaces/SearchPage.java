package io.rollcall.adminui.namespaces;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.adminui.ConsoleBackend;
import io.rollcall.adminui.page.Navigation;
import io.rollcall.adminui.viewer.Viewer;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves {@code /search?q=…} by redirecting: {@code alpha} goes to that namespace, {@code alpha/17} to that node, and
 * any other text to the namespace list filtered by the text.
 */
public final class SearchPage {
    private static final Pattern NODE = Pattern.compile("([a-z0-9-]+)\\s*[/ :]\\s*([0-9]{1,10})");

    private static final String NODE_PAGE = "/namespaces/{name}/nodes/{id}";

    private final Navigation navigation;

    public SearchPage(Navigation navigation) {
        this.navigation = navigation;
    }

    public void register(RoutesConfig routes) {
        routes.get("/search", ctx -> ctx.redirect(target(ctx), HttpStatus.SEE_OTHER));
    }

    private String target(Context ctx) {
        String text = ctx.queryParamAsClass("q", String.class)
                .getOrDefault("")
                .strip()
                .toLowerCase(Locale.ROOT);
        ConsoleBackend backend = Viewer.of(ctx).backend();
        if (isNamespace(backend, text)) {
            return "/namespaces/" + text;
        }
        Matcher node = NODE.matcher(text);
        if (node.matches() && isNamespace(backend, node.group(1))) {
            String namespace = "/namespaces/" + node.group(1);
            return navigation.hasRoute(NODE_PAGE) ? namespace + "/nodes/" + node.group(2) : namespace;
        }
        return "/namespaces?q=" + URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private static boolean isNamespace(ConsoleBackend backend, String name) {
        return backend.namespaces().stream()
                .anyMatch(namespace -> namespace.name().equals(name));
    }
}
