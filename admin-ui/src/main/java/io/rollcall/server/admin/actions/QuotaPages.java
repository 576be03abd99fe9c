package io.rollcall.server.admin.actions;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.server.admin.actions.ActionForm.Field;
import io.rollcall.server.admin.page.Formats;
import io.rollcall.server.admin.page.Parameters;
import io.rollcall.server.admin.view.QuotaReport;
import io.rollcall.server.admin.viewer.Viewer;
import java.util.List;

/**
 * Serves the page that overrides a quota, {@code /namespaces/{name}/quotas/{quota}/change}, and the page that restores
 * the quota's configured value, {@code …/restore}.
 */
public final class QuotaPages {
    private static final String QUOTA_PATH = "/namespaces/{name}/quotas/{quota}";
    private static final String VALUE = "value";

    private final ActionPage page;

    public QuotaPages(ActionPage page) {
        this.page = page;
    }

    public void register(RoutesConfig routes) {
        routes.get(QUOTA_PATH + "/change", ctx -> page.show(ctx, changeForm(ctx, requestedQuota(ctx), "")));
        routes.post(QUOTA_PATH + "/change", ctx -> {
            QuotaReport quota = requestedQuota(ctx);
            String value = Parameters.formValue(ctx, VALUE);
            page.execute(
                    ctx,
                    changeForm(ctx, quota, value),
                    AdmissionOperations.changeQuota(ctx.pathParam("name"), quota, value));
        });
        routes.get(QUOTA_PATH + "/restore", ctx -> page.show(ctx, restoreForm(ctx, requestedQuota(ctx))));
        routes.post(QUOTA_PATH + "/restore", ctx -> {
            QuotaReport quota = requestedQuota(ctx);
            page.execute(ctx, restoreForm(ctx, quota), AdmissionOperations.restoreQuota(ctx.pathParam("name"), quota));
        });
    }

    private static QuotaReport requestedQuota(Context ctx) {
        return AdmissionOperations.quota(Viewer.of(ctx), ctx.pathParam("name"), ctx.pathParam("quota"));
    }

    private static String describe(Context ctx, QuotaReport quota) {
        return quota.setting() + " of " + ctx.pathParam("name");
    }

    private static String formatAmount(QuotaReport quota, long value) {
        return Formats.amount(value, quota.isBytes());
    }

    private static ActionForm changeForm(Context ctx, QuotaReport quota, String input) {
        return new ActionForm(
                        "Change " + describe(ctx, quota) + "?",
                        List.of(
                                "This quota limits " + quota.resource() + ". The current limit is "
                                        + formatAmount(quota, quota.limit()) + ".",
                                "The new value applies immediately on all gateways. It overrides the"
                                        + " configured value (" + formatAmount(quota, quota.configured())
                                        + "), even after a restart, until you restore the configured value.",
                                "Existing nodes, connections and calls are not affected. New ones over the limit are refused."),
                        "Change quota",
                        quotasPath(ctx))
                .withVersion(version(quota))
                .withFields(new Field(
                        VALUE,
                        "New value",
                        input,
                        quota.isBytes() ? "A size, such as 64KiB or 16MiB" : "A number, such as 500"));
    }

    private static ActionForm restoreForm(Context ctx, QuotaReport quota) {
        return new ActionForm(
                        "Restore the configured value of " + describe(ctx, quota) + "?",
                        List.of("The limit changes from " + formatAmount(quota, quota.limit()) + " to "
                                + formatAmount(quota, quota.configured())
                                + " immediately. From then on, the limit follows the gateway's configuration."),
                        "Restore quota",
                        quotasPath(ctx))
                .withVersion(version(quota));
    }

    private static String version(QuotaReport quota) {
        return quota.change().map(override -> override.at().toString()).orElse("configured");
    }

    private static String quotasPath(Context ctx) {
        return "/namespaces/" + ctx.pathParam("name") + "/quotas";
    }
}
