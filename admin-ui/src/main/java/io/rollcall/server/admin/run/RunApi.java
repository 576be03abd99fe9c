package io.rollcall.server.admin.run;

import com.google.common.collect.Lists;
import io.javalin.config.RoutesConfig;
import io.rollcall.admin.EventTypes;
import io.rollcall.admin.EventTypes.RunList;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.tenant.run.Run;

/** Serves {@code /api/v1/namespaces/{name}/runs}. */
public final class RunApi {
    public void register(RoutesConfig routes) {
        routes.get("/api/v1/namespaces/{name}/runs", ctx -> {
            Viewer viewer = Viewer.of(ctx);
            String namespace = viewer.summary(ctx.pathParam("name")).name();
            ctx.json(new RunList(Lists.transform(new RunFacade(viewer.facade()).of(namespace), RunApi::json)));
        });
    }

    private static EventTypes.Run json(Run run) {
        Run.Failure failure = run.failure();
        return new EventTypes.Run(
                run.epoch(),
                run.name(),
                run.start(),
                run.end(),
                run.nodes(),
                Parameters.enumValue(run.outcome()),
                run.summary(),
                failure == null ? null : failure.node(),
                failure == null ? "" : failure.message());
    }
}
