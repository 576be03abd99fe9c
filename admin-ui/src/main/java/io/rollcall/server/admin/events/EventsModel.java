package io.rollcall.server.admin.events;

import io.rollcall.server.admin.page.Parameters;
import io.rollcall.server.admin.page.QueryString;
import io.rollcall.server.admin.view.EventId;
import io.rollcall.server.admin.view.EventOrigin;
import io.rollcall.server.admin.view.EventPage;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.GatewayEvent;
import java.util.Optional;

/**
 * The model of the event list.
 *
 * @param auditHead the head of the audit log's latest checkpoint, or empty if the user may not see it
 * @param isTab whether the list is the Events tab of the query's namespace
 */
public record EventsModel(EventQuery query, EventPage page, Optional<String> auditHead, boolean isTab) {

    /**
     * Returns whether this is the first page, which shows the newest events. Only the first page is updated as new
     * events occur.
     */
    public boolean isNewest() {
        return query.before().isEmpty();
    }

    /** Returns whether any listed event needs the explanation of how events differ between gateways. */
    public boolean hasClusterEvents() {
        return page.events().stream().anyMatch(event -> event.origin() != EventOrigin.AUDIT_LOG);
    }

    /** Returns the URL query string that selects the current page of events. */
    public String queryString() {
        return queryString(query.before());
    }

    public String newestQueryString() {
        return queryString(Optional.empty());
    }

    /** Returns the query string of the next page, which has older events. */
    public String olderQueryString() {
        return queryString(
                Optional.of(page.events().get(page.events().size() - 1).id()));
    }

    private String queryString(Optional<EventId> before) {
        return new QueryString()
                .with("namespace", query.namespace().orElse(""))
                .with("kind", query.kind().map(Parameters::enumValue).orElse(""))
                .with(
                        "node",
                        query.node().isEmpty()
                                ? ""
                                : Integer.toString(query.node().getAsInt()))
                .with("reason", query.reason())
                .with("text", query.text())
                .with("before", before.map(EventId::toString).orElse(""))
                .toString();
    }

    /** Returns the caller's name for display. A SPIFFE ID is shortened to a form such as {@code alpha/node/7}. */
    public static String caller(GatewayEvent event) {
        int namespace = event.caller().indexOf("/ns/");
        return event.caller().startsWith("spiffe://") && namespace > 0
                ? event.caller().substring(namespace + "/ns/".length())
                : event.caller();
    }
}
