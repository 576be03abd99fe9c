package io.rollcall.server.admin.web;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.NotFoundResponse;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Serves the style sheets, scripts and icon. They are loaded once at startup, and their path contains a hash of their
 * content, so browsers can cache them indefinitely.
 */
public final class Assets {

    private static final String RESOURCE_DIRECTORY = "/io/rollcall/server/admin/assets/";

    /**
     * The style sheets that every page loads. The shared sheet comes first, so that the page-specific sheets can
     * override it.
     */
    private static final List<String> STYLES = List.of(
            "console.css",
            "overview.css",
            "namespaces.css",
            "namespace.css",
            "timeline.css",
            "node.css",
            "events.css",
            "security.css",
            "connect.css",
            "enrollment.css");

    private static final List<String> SCRIPTS = List.of(
            "theme.js",
            "forms.js",
            "keys.js",
            "live.js",
            "parts.js",
            "fleet.js",
            "copy.js",
            "filter.js",
            "search.js",
            "select.js",
            "scopes.js",
            "timeline.js",
            "files.js");

    private static final String PATH = "/assets/{version}/{name}";

    private final Map<String, Asset> byName = new LinkedHashMap<>();
    private final String version;

    /** @throws IOException if an asset is missing from the class path */
    public Assets() throws IOException {
        for (String sheet : STYLES) {
            add(sheet, "text/css; charset=utf-8", RESOURCE_DIRECTORY + sheet);
        }
        for (String script : SCRIPTS) {
            add(script, "text/javascript; charset=utf-8", RESOURCE_DIRECTORY + script);
        }
        add("icon.svg", "image/svg+xml", RESOURCE_DIRECTORY + "icon.svg");
        version = Digest.of(byName.values().stream().map(Asset::content).toList());
    }

    public void register(RoutesConfig routes) {
        routes.get(PATH, this::serve);
        // Without this route, Javalin would respond to HEAD with 200 even for missing files.
        routes.head(PATH, this::serve);
    }

    /** Returns the paths of all style sheets, in cascade order. */
    public List<String> styles() {
        return STYLES.stream().map(this::path).toList();
    }

    /** Returns the path of an asset. */
    public String path(String name) {
        return "/assets/" + version + "/" + name;
    }

    private void serve(Context ctx) {
        Asset asset = byName.get(ctx.pathParam("name"));
        if (asset == null || !ctx.pathParam("version").equals(version)) {
            throw new NotFoundResponse("File not found. Reload the page.");
        }
        ctx.header("Cache-Control", "public, max-age=31536000, immutable");
        ctx.contentType(asset.type()).result(asset.content());
    }

    private void add(String name, String type, String resource) throws IOException {
        try (InputStream in = Assets.class.getResourceAsStream(resource)) {
            if (in == null) {
                throw new IOException("console asset is missing from the class path: " + resource);
            }
            byName.put(name, new Asset(type, in.readAllBytes()));
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // The record is private and never compared.
    private record Asset(String type, byte[] content) {}
}
