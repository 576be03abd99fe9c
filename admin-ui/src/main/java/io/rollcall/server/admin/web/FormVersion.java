package io.rollcall.server.admin.web;

import io.javalin.http.ConflictResponse;
import io.javalin.http.Context;
import io.rollcall.server.store.records.WriteConflictException;

/**
 * Detects stale forms. A form's hidden {@code version} field identifies the state that the user saw when the form was
 * loaded. Like HTTP's {@code If-Match} header, the field is optional.
 */
public final class FormVersion {
    private FormVersion() {}

    /** Returns whether the form was loaded for a version other than the current one. */
    public static boolean isStale(Context ctx, String current) {
        String submitted = ctx.formParam("version");
        return submitted != null && !submitted.equals(current);
    }

    /** Refuses the request with 409 if the form is stale. */
    public static void requireCurrent(Context ctx, String current) {
        if (isStale(ctx, current)) {
            throw new ConflictResponse(WriteConflictException.MESSAGE);
        }
    }
}
