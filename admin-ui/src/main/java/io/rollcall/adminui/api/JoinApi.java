package io.rollcall.adminui.api;

import io.javalin.config.RoutesConfig;
import io.rollcall.adminui.connect.JoinProgress;
import io.rollcall.adminui.connect.JoinStep;
import io.rollcall.adminui.nodes.NodePage;
import io.rollcall.adminui.nodes.NodeProblem;
import io.rollcall.adminui.page.Parameters;
import io.rollcall.adminui.viewer.Viewer;
import java.time.Clock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /api/v1/namespaces/{name}/nodes/{id}/joining}, which reports how far a new node has progressed from
 * connecting to sending its first heartbeat. The node does not have to be registered yet.
 */
public final class JoinApi {
    private final Clock clock;

    public JoinApi(Clock clock) {
        this.clock = clock;
    }

    public void register(RoutesConfig routes) {
        routes.get(
                "/api/v1/namespaces/{name}/nodes/{id}/joining",
                ctx -> ctx.json(JoinProgress.of(
                                Viewer.of(ctx).backend(), ctx.pathParam("name"), NodePage.id(ctx), clock.instant())
                        .map(Steps::of)
                        .orElseThrow(Viewer::noSuchNamespace)));
    }

    record Steps(boolean connected, List<Step> steps) {
        static Steps of(JoinProgress progress) {
            return new Steps(
                    progress.isConnected(),
                    progress.steps().stream().map(Step::of).toList());
        }
    }

    /**
     * @param state {@code waiting}, {@code done} or {@code failed}
     * @param detail what the gateway observed or, for a failed step, the cause
     * @param remedy how to fix a failed step, or empty if the step has not failed
     * @param refusal the audit event that recorded the cause of a failed step, or null if there is none
     */
    record Step(String name, String state, String detail, String remedy, EventApi.@Nullable Event refusal) {
        static Step of(JoinStep step) {
            return new Step(
                    step.name(),
                    Parameters.enumValue(step.state()),
                    step.problem().map(NodeProblem::summary).orElse(step.detail()),
                    step.problem().map(NodeProblem::remedy).orElse(""),
                    step.problem()
                            .flatMap(NodeProblem::event)
                            .map(EventApi.Event::of)
                            .orElse(null));
        }
    }
}
