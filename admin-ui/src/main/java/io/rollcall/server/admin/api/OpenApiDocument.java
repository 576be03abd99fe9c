package io.rollcall.server.admin.api;

import io.javalin.config.RoutesConfig;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/** Serves {@code /api/v1/openapi.yaml}. {@code OpenApiIT} checks this hand-written document against the routes. */
public final class OpenApiDocument {

    private final byte[] content;

    public OpenApiDocument() throws IOException {
        try (InputStream in = Objects.requireNonNull(OpenApiDocument.class.getResourceAsStream("openapi.yaml"))) {
            content = in.readAllBytes();
        }
    }

    public void register(RoutesConfig routes) {
        routes.get("/api/v1/openapi.yaml", ctx -> ctx.contentType("application/yaml")
                .result(content));
    }
}
