package io.rollcall.server.admin.incident;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ActionForm;
import io.rollcall.server.admin.web.ActionForm.Field;
import io.rollcall.server.admin.web.ActionPage;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.tenant.incident.Mute;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.text.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Serves the pages that mute and unmute a cluster. */
public record MutePages(ActionPage page) {
    private static final String DURATION = "duration";

    public void register(RoutesConfig routes) {
        routes.get(
                "/namespaces/{name}/mute",
                ctx -> page.show(
                        ctx, muteForm(summary(ctx), "1h"), MuteOperations.mute(record(ctx), Duration.ofHours(1))));
        routes.post("/namespaces/{name}/mute", this::mute);
        routes.get(
                "/namespaces/{name}/unmute",
                ctx -> page.showUnlessDone(
                        ctx,
                        unmuteForm(summary(ctx)),
                        MuteOperations.unmute(record(ctx)),
                        "There is nothing to unmute."));
        routes.post(
                "/namespaces/{name}/unmute",
                ctx -> page.execute(ctx, unmuteForm(summary(ctx)), MuteOperations.unmute(record(ctx))));
    }

    private void mute(Context ctx) {
        String duration = Parameters.formValue(ctx, DURATION);
        ActionForm form = muteForm(summary(ctx), duration);
        Operation<Mute> operation;
        try {
            operation = MuteOperations.mute(record(ctx), Durations.parse(duration));
        } catch (IllegalArgumentException _) {
            page.refuse(ctx, form, "Enter a duration from 1s to 7d, such as 30m or 2h.");
            return;
        }
        page.execute(ctx, form, operation);
    }

    private static ActionForm muteForm(NamespaceSummary namespace, String duration) {
        List<String> consequences = new ArrayList<>(List.of(
                "The cluster raises no health alerts, and leaves the overview's list of issues. Its health is still shown.",
                "Alarms, such as those for expiring credentials, still raise alerts.",
                "The mute ends automatically. You can also end it early on the namespace's page."));
        namespace.mute().ifPresent(mute -> consequences.add("This replaces the current mute. " + describe(mute)));
        return new ActionForm(
                        "Mute the cluster of " + namespace.name() + "?",
                        consequences,
                        "Mute cluster",
                        "/namespaces/" + namespace.name())
                .withFields(new Field(DURATION, "Duration", duration, "For example 30m, 2h or 1d, and at most 7d"))
                .withVersion(version(namespace));
    }

    private static ActionForm unmuteForm(NamespaceSummary namespace) {
        return new ActionForm(
                        "Unmute the cluster of " + namespace.name() + "?",
                        List.of(
                                namespace.mute().map(MutePages::describe).orElse("The cluster is not muted."),
                                "The cluster is " + namespace.health().label()
                                        + " now. A fault that continues raises its alert after the usual delay."),
                        "Unmute cluster",
                        "/namespaces/" + namespace.name())
                .withVersion(version(namespace));
    }

    private static String describe(Mute mute) {
        return "The cluster was muted by " + mute.by() + " until " + Formats.timestamp(mute.until()) + ": "
                + mute.reason();
    }

    /**
     * Returns the form's version, which changes with each new mute. A form that was loaded earlier is then refused, so
     * a user cannot unknowingly end or shorten a mute that somebody else has just started.
     */
    private static String version(NamespaceSummary namespace) {
        return namespace.mute().map(mute -> mute.until().toString()).orElse("");
    }

    private static NamespaceSummary summary(Context ctx) {
        return Viewer.of(ctx).summary(ctx.pathParam("name"));
    }

    private static NamespaceRecord record(Context ctx) {
        return Viewer.of(ctx).record(ctx.pathParam("name"));
    }
}
