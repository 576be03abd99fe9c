package io.rollcall.server.admin.api;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.admin.view.QuotaReport;
import io.rollcall.server.admin.viewer.Viewer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /api/v1/namespaces/{name}/quotas}, which lists a namespace's quotas and their usage. Sizes are in
 * bytes.
 */
public final class QuotaApi {
    public void register(RoutesConfig routes) {
        routes.get("/api/v1/namespaces/{name}/quotas", ctx -> {
            String name = ctx.pathParam("name");
            List<QuotaReport> quotas = Viewer.of(ctx).facade().reports().quotas(name);
            if (quotas.isEmpty()) {
                throw Viewer.noSuchNamespace();
            }
            ctx.json(new Quotas(name, quotas.stream().map(Quota::of).toList()));
        });
    }

    record Quotas(String namespace, List<Quota> quotas) {}

    /**
     * @param quota the name of the setting
     * @param used the amount in use, or null for a rate limit
     * @param value the limit in effect
     */
    record Quota(String quota, @Nullable Long used, long value) {
        static Quota of(QuotaReport usage) {
            return new Quota(
                    usage.setting(), usage.used().isPresent() ? usage.used().getAsLong() : null, usage.limit());
        }
    }
}
