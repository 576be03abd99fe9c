package io.rollcall.server.admin.web.json;

import com.google.common.io.Resources;
import io.javalin.config.RoutesConfig;
import java.io.IOException;

/** Serves {@code /api/v1/openapi.yaml}. {@code OpenApiIT} checks this document against the routes. */
public final class OpenApiDocument {

    private final byte[] content;

    public OpenApiDocument() throws IOException {
        content = Resources.toByteArray(Resources.getResource(OpenApiDocument.class, "openapi.yaml"));
    }

    public void register(RoutesConfig routes) {
        routes.get(
                "/api/v1/openapi.yaml",
                ctx -> ctx.contentType("application/yaml").result(content));
    }
}
