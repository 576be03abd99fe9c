package io.rollcall.server.admin.event;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.server.admin.gateway.GatewayFacade;
import io.rollcall.server.admin.view.EventFilter;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.EventView;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ApiEquivalent;
import io.rollcall.server.admin.web.NamespaceTabs;
import io.rollcall.server.admin.web.Pages;
import io.rollcall.server.admin.web.Part;
import io.rollcall.server.admin.web.View;
import java.time.Clock;
import java.util.Optional;

/**
 * Serves {@code /events}, the event list filtered by query parameters, and {@code /events/{event}}, a single event.
 */
public record EventsPage(Pages pages, Clock clock) {
    private static final int PAGE_SIZE = 100;
    private static final int MAX_PAGE_SIZE = 1_000;

    public void register(RoutesConfig routes) {
        routes.get("/events", ctx -> {
            EventQuery query = query(ctx);
            pages.renderLive(ctx, () -> listView(Viewer.of(ctx).facade(), query.as(EventView.OUTCOMES)));
        });
        routes.get("/namespaces/{name}/events", ctx -> {
            EventQuery query = query(ctx);
            pages.renderLive(ctx, () -> tabView(Viewer.of(ctx), ctx.pathParam("name"), query));
        });
        routes.get(
                "/events/{event}",
                ctx -> pages.renderLive(ctx, () -> detailView(Viewer.of(ctx).facade(), EventRequests.outcome(ctx))));
    }

    private static EventQuery query(Context ctx) {
        return EventRequests.query(ctx, EventFilter.ALL.ofActivity(), PAGE_SIZE, MAX_PAGE_SIZE);
    }

    private View listView(AdminFacade facade, EventQuery query) {
        var namespaces = facade.summaries();
        EventsModel model = new EventsModel(
                query,
                new EventFacade(facade).folded(query),
                new EventFacade(facade).auditHead(),
                false,
                new GatewayFacade(facade).dataDirArgument());
        ApiEquivalent api = model.api();
        return View.ofAll(namespaces, "Events", "events", api, new Part("page", "events.jte", model));
    }

    private static View tabView(Viewer viewer, String name, EventQuery filter) {
        NamespaceSummary summary = viewer.summary(name);
        EventQuery query = filter.inNamespace(name).as(EventView.HISTORY);
        EventsModel model = new EventsModel(
                query,
                new EventFacade(viewer.facade()).foldedWithEpochs(query),
                Optional.empty(),
                true,
                new GatewayFacade(viewer.facade()).dataDirArgument());
        ApiEquivalent api = model.api();
        return NamespaceTabs.view(viewer, summary, "Events", api, new Part("page", "events.jte", model));
    }

    private View detailView(AdminFacade facade, GatewayEvent event) {
        EventModel model = new EventModel(event, clock.instant());

        ApiEquivalent api = new ApiEquivalent("/api/v1/audit/" + event.id());
        return View.ofAll(facade.summaries(), "Event", "events", api, new Part("page", "event.jte", model));
    }
}
