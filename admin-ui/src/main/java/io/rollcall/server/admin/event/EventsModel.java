package io.rollcall.server.admin.event;

import io.rollcall.server.admin.view.EventId;
import io.rollcall.server.admin.view.EventOrigin;
import io.rollcall.server.admin.view.EventPeriod;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.FoldedEvents;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.admin.web.ApiEquivalent;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.QueryString;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The model of the event list.
 *
 * @param auditHead the sequence number and hash of the audit log's latest checkpoint, against which the log can be
 *     verified; empty if the user may not see them
 * @param isTab whether the list is shown as the Events tab of one namespace's page
 * @param dataDir the gateway's data directory, quoted for the {@code rollcall-gateway audit} commands that the page
 *     suggests
 */
public record EventsModel(
        EventQuery query, FoldedEvents page, Optional<String> auditHead, boolean isTab, String dataDir) {

    /**
     * Returns whether this is the first page, which shows the newest events. Only the first page is updated as new
     * events occur.
     */
    public boolean isNewest() {
        return query.before().isEmpty();
    }

    /**
     * Returns whether the page must explain where its events come from. A gateway normally lists its own audit log. In
     * a gateway cluster, the page can also contain events from other sources (see {@code EventOrigin}), and another
     * gateway's page may then differ.
     */
    public boolean hasClusterEvents() {
        return page.rows().stream().anyMatch(row -> row.newest().origin() != EventOrigin.AUDIT_LOG);
    }

    /**
     * Returns the rows in groups. A namespace's tab has one group per epoch, and the list of all events a single group.
     */
    public List<List<FoldedEvents.Row>> groups() {
        return isTab ? page.byEpoch() : List.of(page.rows());
    }

    /** Returns the values of the parameter {@code kind}. */
    public static Set<String> kinds() {
        return EventRequests.KINDS.keySet();
    }

    /** Returns the selected value of the parameter {@code kind}. */
    public String kind() {
        return Objects.requireNonNull(EventRequests.KINDS.inverse().get(query.kinds()));
    }

    public static String label(String kind) {
        return switch (kind) {
            case "activity" -> "Changes and actions";
            case "all" -> "All kinds";
            default -> Formats.capitalized(kind);
        };
    }

    /**
     * Returns how far back in time the search reached, if it stopped before the start of the selected period. Returns
     * empty if it covered the whole period.
     */
    public Optional<Instant> cutOff() {
        return page.since().filter(since -> query.period().from().stream().allMatch(since::isAfter));
    }

    ApiEquivalent api() {
        return new ApiEquivalent(apiPath(query.before()));
    }

    /** Returns the API path that lists the matching events of all pages. */
    public String exportPath() {
        return apiPath(Optional.empty());
    }

    private String apiPath(Optional<EventId> before) {
        return "/api/v1/audit" + queryString(kind(), query.period(), before) + "&view="
                + Parameters.enumValue(query.view());
    }

    public String newestQueryString() {
        return queryString(kind(), query.period(), Optional.empty());
    }

    /** Returns the query string of the next page, which has older events. */
    public String olderQueryString() {
        return queryString(kind(), query.period(), page.next());
    }

    public String allKindsQueryString() {
        return queryString("all", query.period(), Optional.empty());
    }

    public String anyTimeQueryString() {
        return queryString(kind(), EventPeriod.ALWAYS, Optional.empty());
    }

    private String queryString(String kind, EventPeriod period, Optional<EventId> before) {
        return new QueryString()
                .with("namespace", query.namespace().orElse(""))
                .with("kind", kind)
                .with(
                        "node",
                        query.node().isEmpty()
                                ? ""
                                : Integer.toString(query.node().getAsInt()))
                .with("reason", query.reason())
                .with("text", query.text())
                .with("from", period.from().map(Instant::toString).orElse(""))
                .with("to", period.to().map(Instant::toString).orElse(""))
                .with("before", before.map(EventId::toString).orElse(""))
                .toString();
    }

    /** Returns the caller's name for display. A SPIFFE ID is shortened to a form such as {@code alpha/node/7}. */
    public static String caller(GatewayEvent event) {
        int namespace = event.caller().indexOf("/ns/");
        return event.caller().startsWith("spiffe://") && namespace > 0
                ? event.caller().substring(namespace + "/ns/".length())
                : event.caller().replaceFirst("^console/", "");
    }
}
