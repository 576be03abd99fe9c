package io.rollcall.server.admin.api;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.admin.connect.JoinStep;
import io.rollcall.server.admin.nodes.NodePage;
import io.rollcall.server.admin.view.Diagnosis;
import io.rollcall.server.admin.view.Diagnosis.Problem;
import io.rollcall.server.admin.view.Diagnosis.RefusalView;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Viewer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /api/v1/namespaces/{name}/nodes/{id}/joining}, which reports how far a new node has progressed from
 * connecting to sending its first heartbeat. The node does not have to be registered yet.
 */
public final class JoinApi {
    public void register(RoutesConfig routes) {
        routes.get("/api/v1/namespaces/{name}/nodes/{id}/joining", ctx -> {
            AdminFacade facade = Viewer.of(ctx).facade();
            NamespaceSummary namespace = facade.summary(ctx.pathParam("name")).orElseThrow(Viewer::noSuchNamespace);
            Diagnosis diagnosis = facade.reports().diagnosis(namespace.name(), NodePage.id(ctx));
            ctx.json(new Steps(
                    diagnosis.isWorking(),
                    JoinStep.of(diagnosis).stream().map(Step::of).toList()));
        });
    }

    record Steps(boolean connected, List<Step> steps) {}

    /**
     * @param state {@code waiting}, {@code done} or {@code failed}
     * @param detail the cause of a failed step, or empty if the step has not failed
     * @param remedy how to fix a failed step, or empty if the step has not failed
     * @param refusal the refusal that revealed the cause of a failed step, or null if there is none
     */
    record Step(
            String name,
            String state,
            String detail,
            String remedy,
            @Nullable RefusalView refusal) {
        static Step of(JoinStep step) {
            return new Step(
                    step.name(),
                    step.state(),
                    step.problem().map(Problem::summary).orElse(""),
                    step.problem().map(Problem::remedy).orElse(""),
                    step.problem().flatMap(Problem::refusal).orElse(null));
        }
    }
}
