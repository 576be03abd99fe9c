package io.rollcall.server.admin.web;

import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import java.util.List;
import java.util.function.Supplier;

/**
 * Where a form was shown, and what it is about. The template {@code part/form.jte} puts both into every form, so that
 * no page can forget them.
 *
 * @param page the path and query at which the user can open the form again
 * @param subjects see {@link Subjects}
 */
public record FormOrigin(String page, List<String> subjects) {
    private static final ScopedValue<Supplier<FormOrigin>> CURRENT = ScopedValue.newInstance();

    /** Returns the origin of the page that this thread is rendering. Fails for a section that users share. */
    public static FormOrigin current() {
        return CURRENT.get().get();
    }

    /** Returns the page of a GET request, or the page on which a submitted form was shown. */
    public static String pageOf(Context ctx) {
        if (ctx.method().equals(HandlerType.POST)) {
            return NextPage.sanitize(ctx.formParam("form_page"));
        }
        // The query is included so that a page's filters survive.
        return ctx.queryString() == null ? ctx.path() : ctx.path() + "?" + ctx.queryString();
    }

    static String render(Context ctx, Subjects subjects, Supplier<String> page) {
        return ScopedValue.where(CURRENT, () -> new FormOrigin(pageOf(ctx), subjects.of(ctx)))
                .call(page::get);
    }
}
